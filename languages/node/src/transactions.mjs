import { describe } from "./errors.mjs";

/** @import { Log } from "./log.mjs" */
/** @import { Query, Statements, Transaction } from "./types.mjs" */

const MYSQL_CANNOT_PREPARE = 1295;
const MYSQL_NO_SAVEPOINT = 1305;
/** These would take a statement for their options, and resolve without executing it. */
const NOT_A_QUERY = /^bound (transaction|beginTransaction|commit|rollback|getConnection|prepare)$/;

/** @type {WeakSet<object>} */
const ourListeners = new WeakSet();

/**
 * Recognizes a library by the shape of its objects, so that we depend on none. The order matters:
 * the objects of Knex and postgres.js are functions, and several have a `query` of another kind.
 *
 * @param {any} tx
 * @returns {Query}
 */
export function queryOf(tx) {
  const has = (/** @type {string} */ method) => typeof tx?.[method] === "function";
  if (has("$executeRawUnsafe")) {
    requireTransaction(!has("$connect"), "Prisma", "prisma.$transaction(async (tx) => …)");
    return (sql) => tx.$executeRawUnsafe(sql);
  }
  if (has("execute") && isDrizzle(tx)) {
    requireTransaction(has("rollback"), "Drizzle", "db.transaction(async (tx) => …)");
    return (sql) => tx.execute(sql);
  }
  if (has("executeQuery") && has("selectFrom")) {
    requireTransaction(tx.isTransaction, "Kysely", "db.transaction().execute(async (tx) => …)");
    return (sql) => {
      const query = { kind: "RawNode", sqlFragments: [sql], parameters: [] };
      return tx.executeQuery({ sql, parameters: [], query, queryId: { queryId: "incumbent" } });
    };
  }
  if (has("afterCommit") && tx.sequelize) {
    return (sql) => tx.sequelize.query(sql, { transaction: tx, type: "RAW" });
  }
  if (has("raw") && has("queryBuilder")) {
    requireTransaction(tx.isTransaction, "Knex", "knex.transaction(async (tx) => …)");
    return (sql) => tx.raw(sql);
  }
  if (isPostgresJs(tx)) {
    const isOneConnection = has("savepoint") || has("release");
    requireTransaction(isOneConnection, "postgres.js", "sql.begin(async (tx) => …)");
    return (sql) => tx.unsafe(sql);
  }
  if (typeof tx === "function" && !NOT_A_QUERY.test(tx.name)) return tx;
  // Never mysql2's `execute`: MySQL cannot prepare the fence's statements.
  if (has("query") && has("promise")) return (sql) => tx.promise().query(sql);
  if (has("query")) return (sql) => tx.query(sql);
  const kind = tx == null ? tx : `this ${tx.constructor?.name ?? "object"}`;
  throw new TypeError(
    `Incumbent cannot execute SQL through ${kind}. Pass your library's open transaction, ` +
      "or a function that executes one statement in it, such as `(sql) => tx.run(sql)`.",
  );
}

/**
 * @param {unknown} isTransaction
 * @param {string} library
 * @param {string} example
 */
function requireTransaction(isTransaction, library, example) {
  if (isTransaction) return;
  throw new TypeError(`This ${library} object is not a transaction. Pass the tx of ${example}.`);
}

/**
 * Prepares for a successor's claim, which terminates the session of a fenced transaction.
 *
 * @param {any} tx
 * @param {Log} log
 */
export function prepareForTermination(tx, log) {
  if (isPgClient(tx)) listenForErrors(tx, log);
  // A pool wraps the same connection in a new promise API at each checkout.
  else if (isMysql2Connection(tx)) listenForErrors(tx.connection ?? tx, log);
  // Drizzle keeps the driver's transaction in its session.
  else rejectPostgresJs3(isDrizzle(tx) ? tx._?.session?.client : tx);
}

/**
 * An error event without a listener ends the process, and a pg.Pool listens only to idle clients.
 * The listener stays, because we do not see the end of the transaction.
 *
 * @param {any} connection
 * @param {Log} log
 */
function listenForErrors(connection, log) {
  if (typeof connection.on !== "function") return;
  // MariaDB's connector hides the same connection behind a new object at each checkout.
  const listeners = /** @type {object[]} */ (connection.listeners?.("error") ?? []);
  if (listeners.some((it) => ourListeners.has(it))) return;
  let isReported = false;
  const listener = (/** @type {unknown} */ error) => {
    if (!isReported && connection.listenerCount("error") === 1) {
      log.warn(`a database connection has ended: ${describe(error)}. Use a new connection.`);
    }
    isReported = true;
  };
  ourListeners.add(listener);
  connection.on("error", listener);
}

/**
 * Version 3 cannot be made safe from outside.
 *
 * @param {any} tx
 */
function rejectPostgresJs3(tx) {
  if (!isPostgresJs3(tx)) return;
  throw new TypeError(
    "postgres.js 3 cannot be fenced, because it continues a terminated transaction on a new " +
      "connection. Version 4 is required: run `npm install postgres@4`.",
  );
}

/**
 * Uses one call for each statement: that is how the database detects autocommit.
 *
 * @param {Query} query
 * @param {string[]} statements
 */
export async function sendEach(query, statements) {
  for (const sql of statements) {
    const result = query(sql);
    if (typeof result?.then !== "function") {
      throw new TypeError("The query returned no promise. Use your driver's promise API.");
    }
    await result;
  }
}

/**
 * Keeps a caller that ignores the fence's error from committing.
 *
 * @param {Transaction} transaction
 * @param {Statements} statements
 * @param {any} cause the fence's error
 * @param {Log} log
 */
export async function abortTransaction(transaction, statements, cause, log) {
  const { dialect, abort = [], abortPrepared = [] } = statements;
  const query = queryOf(transaction);
  try {
    await sendEach(query, abort.slice(0, 1)).then(
      () => sendEach(query, abort.slice(1)),
      (error) => (abortPrepared.length ? sendEach(query, abortPrepared) : Promise.reject(error)),
    );
  } catch (error) {
    // On PostgreSQL, the error is what aborts the transaction.
    if (!isMysqlDialect(dialect)) return;
    // There has never been a transaction.
    if (errnoOf(cause instanceof TypeError ? error : cause) === MYSQL_NO_SAVEPOINT) return;
    // The server may have ended the transaction already, so that later writes would autocommit.
    if (isMysql2Connection(transaction)) return transaction.destroy();
    log.error(
      `the fence failed, and its transaction could not be aborted: ${describe(error)}. ` +
        "Later writes are not fenced, so roll back.",
    );
  }
}

/**
 * Adds the remedy to the driver's error if MySQL was asked to prepare a statement.
 *
 * @param {unknown} error
 */
export function explainPrepared(error) {
  if (error instanceof Error && errnoOf(error) === MYSQL_CANNOT_PREPARE) {
    error.message += ". Pass the connection to `transaction`, or call its `query`, not `execute`.";
  }
}

/** @param {string | undefined} dialect */
export function isMysqlDialect(dialect) {
  return dialect === "mysql" || dialect === "mariadb";
}

/** @param {any} error */
function errnoOf(error) {
  return (error?.cause ?? error?.original ?? error)?.errno;
}

/** @param {any} tx */
function isDrizzle(tx) {
  return Boolean(tx?.constructor?.[Symbol.for("drizzle:entityKind")]);
}

/** @param {any} tx */
function isPostgresJs(tx) {
  return typeof tx === "function" && typeof tx.unsafe === "function";
}

/**
 * The driver does not expose its version. `array` only builds a parameter, and throws from 4.0.0.
 *
 * @param {any} tx
 */
function isPostgresJs3(tx) {
  try {
    return isPostgresJs(tx) && Boolean(tx.array([]));
  } catch {
    return false;
  }
}

/** @param {any} tx */
export function isPgClient(tx) {
  return typeof tx?.setTypeParser === "function";
}

/**
 * @param {any} tx
 * @returns {tx is {destroy(): void, connection?: object}}
 */
export function isMysql2Connection(tx) {
  return typeof tx?.destroy === "function" && typeof tx.threadId === "number";
}
