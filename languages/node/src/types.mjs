/**
 * @typedef {object} AgentOptions
 * @property {string | undefined} [url] by default $INCUMBENT_AGENT, or else
 *   http://127.0.0.1:7460
 * @property {string | undefined} [token] the content of its --token-file, by default
 *   $INCUMBENT_AGENT_TOKEN, or else on loopback the token in ~/.incumbent/agent-PORT.token
 * @property {Logger | undefined} [logger] by default the console
 * @property {number | undefined} [shutdownTimeoutMillis] how long a running job may continue after
 *   `stop` or SIGTERM before its signal is aborted: 0 to 1 day, by default 8 s
 */

/**
 * @typedef {object} Logger
 * @property {(message: string) => unknown} warn
 * @property {(message: string) => unknown} error
 */

/**
 * @typedef {object} Campaign
 * @property {string} election
 * @property {string | undefined} [name]
 * @property {string | undefined} [metadata]
 * @property {number | undefined} [priority]
 * @property {number | undefined} [preferAfterMillis] take over from a lower priority after
 *   campaigning so long
 * @property {number | undefined} [preferIntervalMillis] and after seeing that leader so long; by
 *   default 5 min
 * @property {string[] | undefined} [fences]
 * @property {boolean | undefined} [allEffectsFenced]
 */

/**
 * @typedef {object} Job
 * @property {string} job
 * @property {string | undefined} [cron] without it, the job runs only on request
 * @property {string | undefined} [zone] required with `cron`
 * @property {boolean | undefined} [adjustForDst]
 * @property {boolean | undefined} [transactional]
 * @property {boolean | undefined} [allEffectsFenced]
 * @property {string | undefined} [database] the name of one of the agent's fences
 * @property {number | undefined} [catchUp]
 * @property {number | undefined} [maxAttempts]
 * @property {number | undefined} [backoffMillis]
 * @property {number | undefined} [timeoutMillis]
 * @property {number | undefined} [skipAfterMillis]
 * @property {"run-again" | "skip" | "run-again-if-safe" | undefined} [onUnknownOutcome]
 * @property {string | undefined} [name] of this worker
 */

/**
 * @typedef {object} Leader
 * @property {string} candidate
 * @property {number} token
 * @property {string} [metadata]
 */

/** @typedef {(sql: string) => PromiseLike<unknown>} Query */

/**
 * A function that executes one statement, or the open transaction of (in this order) node-postgres,
 * mysql2/promise or TypeORM; mysql2; Prisma; Drizzle; Kysely; Sequelize; Knex; postgres.js.
 *
 * @typedef {Query
 *   | {query: Query}
 *   | {promise(): {query: Query}}
 *   | {$executeRawUnsafe: Query}
 *   | {execute: Query, rollback: Function}
 *   | {executeQuery: Function, isTransaction: boolean}
 *   | {afterCommit: Function}
 *   | {raw: Function, commit: Function}
 *   | {unsafe: Query}} Transaction
 */

/**
 * A connection or a pool of node-postgres or mysql2.
 *
 * @typedef {{query: Function, end: Function} | {query: Function, release: Function}} Database
 */

/**
 * The connection that `transaction` passes to its work, always with the promise API.
 *
 * @template D
 * @typedef {D extends {promise(): infer P} ? ConnectionOf<P>
 *   : D extends {getConnection(): Promise<infer C>} ? C
 *   : D extends {totalCount: number, connect(): Promise<infer C>, connect(done: never): void} ? C
 *   : D} ConnectionOf
 */

/**
 * What a confirmation reports about the work.
 *
 * @typedef {object} Outcome
 * @property {number} [token]
 * @property {boolean} [returned]
 * @property {boolean} [declined]
 * @property {string} [error]
 */

/**
 * @typedef {object} Statements
 * @property {string} [dialect]
 * @property {string[]} fence
 * @property {string[]} complete
 * @property {string[]} [abort]
 * @property {string[]} [abortPrepared]
 */

/**
 * The agent's view of a candidacy or an election. See docs/reference/agent.md.
 *
 * @typedef {object} Reply
 * @property {string} id
 * @property {string} state
 * @property {?string} reason
 * @property {?string} problem
 * @property {number} token
 * @property {string} grant
 * @property {number} validMillis
 * @property {number} maxWallGainMillis
 * @property {?Leader} leader
 * @property {Record<string, Statements>} [sql]
 * @property {{job: string, scheduledForMillis: number, attempt: number, idempotencyKey: string,
 *   manual: boolean}} run
 * @property {number} sent the monotonic time of the request, from which the validity counts
 * @property {number} sentWall its wall-clock time
 */

export {};
