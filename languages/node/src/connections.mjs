import { randomUUID } from "node:crypto";
import { isMysql2Connection, isMysqlDialect, isPgClient, sendEach } from "./transactions.mjs";

/** XAER_RMFAIL and XAER_OUTSIDE. */
const XA_CANNOT_START = [1399, 1400];
/** XAER_NOTA and XA_RB…: the server has rolled back already. */
const XA_IS_OVER = [1397, 1402, 1613, 1614];
const POSTGRES_ABORTED = "25P02";

/** Selects a row if an earlier message has started the transaction, in which BEGIN only warns. */
const POSTGRES_BEGIN = "BEGIN; SELECT WHERE transaction_timestamp() <> statement_timestamp()";
/** After an ignored error, COMMIT alone would report no failure, and roll back. */
const POSTGRES_COMMIT =
  "DO $$ BEGIN IF COALESCE(current_setting('incumbent.fenced', true), '') = '' THEN RAISE " +
  "'The fenced transaction has ended early. Do not commit or roll back inside it.' " +
  "USING ERRCODE = '25P01'; END IF; END $$; COMMIT";

/** @typedef {{begin: string, commit: string[], rollback: string[]}} Script */

/**
 * MySQL and MariaDB end an ordinary transaction at DDL or a deadlock, and run later statements
 * without the fence. In an XA transaction they reject both instead. It is never prepared, so the
 * server rolls it back with its connection, and nothing needs recovery.
 *
 * @param {string | undefined} dialect a fake has none
 * @returns {Script}
 */
function scriptFor(dialect) {
  if (!dialect) return { begin: "BEGIN", commit: ["COMMIT"], rollback: ["ROLLBACK"] };
  if (!isMysqlDialect(dialect)) {
    return { begin: POSTGRES_BEGIN, commit: [POSTGRES_COMMIT], rollback: ["ROLLBACK"] };
  }
  const xid = `'incumbent-${randomUUID()}'`;
  return {
    begin: `XA START ${xid}`,
    commit: [`XA END ${xid}`, `XA COMMIT ${xid} ONE PHASE`],
    rollback: [`XA END ${xid}`, `XA ROLLBACK ${xid}`],
  };
}

/**
 * Whether `runInTransaction` accepts it.
 *
 * @param {any} database
 */
export function isConnectionOrPool(database) {
  return isPgClient(database) || isMysql2Connection(database) || isPool(database);
}

/** @param {any} database */
function isPool(database) {
  const has = (/** @type {string} */ method) => typeof database?.[method] === "function";
  const isPgPool = has("connect") && typeof database.totalCount === "number";
  return has("query") && has("end") && (isPgPool || has("getConnection"));
}

/**
 * @template T
 * @param {any} database
 * @param {string | undefined} dialect
 * @param {(connection: any) => void} prepare
 * @param {(connection: any) => Promise<T>} work
 */
export async function runInTransaction(database, dialect, prepare, work) {
  // A fake also takes a test's stub.
  if (!isConnectionOrPool(database) && (dialect || typeof database?.query !== "function")) {
    throw new TypeError(
      "`transaction` cannot start a transaction on this object. Pass a connection or a pool of " +
        "node-postgres or mysql2. With an ORM, pass its open transaction to `fence` instead.",
    );
  }
  const source = typeof database.promise === "function" ? database.promise() : database;
  const isBorrowed = isPool(source);
  const connection = isBorrowed ? await (source.getConnection?.() ?? source.connect()) : source;
  const script = scriptFor(dialect);
  let hasBegun = false;
  try {
    prepare(connection);
    hasBegun = true; // After a timeout in the driver, the server may still begin.
    const refusal = await begin(connection, script);
    if (refusal) {
      hasBegun = false;
      throw refusal;
    }
    const result = await work(connection);
    await sendEach((sql) => connection.query(sql), script.commit);
    if (isBorrowed) connection.release();
    return result;
  } catch (error) {
    // After a rollback, what remains of a failed `Promise.all` would write without the fence.
    if (isBorrowed) discard(connection, true);
    else if (hasBegun) await rollBack(connection, script);
    throw error;
  }
}

/**
 * Returns an error if the connection has an open transaction, which then stays as it is.
 *
 * @param {any} connection
 * @param {Script} script
 */
async function begin(connection, script) {
  const message =
    "The connection has an open transaction, so `transaction` cannot start. " +
    "Commit or roll back first, or pass the pool.";
  try {
    const reply = connection.query(script.begin);
    await sendEach(() => reply, [script.begin]);
    const isOpen = script.begin === POSTGRES_BEGIN && (await reply)[1].rowCount > 0;
    return isOpen ? new Error(message) : undefined;
  } catch (/** @type {any} */ cause) {
    if (!XA_CANNOT_START.includes(cause?.errno) && cause?.code !== POSTGRES_ABORTED) throw cause;
    return new Error(message, { cause });
  }
}

/**
 * Never throws, so that the caller keeps the original error.
 *
 * @param {any} connection
 * @param {Script} script
 */
async function rollBack(connection, script) {
  let isOver = false;
  // The last statement decides: after a deadlock, XA END fails.
  for (const statement of script.rollback) {
    isOver = await sendEach((sql) => connection.query(sql), [statement]).then(
      () => true,
      (error) => XA_IS_OVER.includes(error?.errno),
    );
  }
  if (!isOver) discard(connection, false);
}

/**
 * Closes the connection, so that the server rolls back, and releases the fence's lock.
 *
 * @param {any} connection
 * @param {boolean} isBorrowed
 */
function discard(connection, isBorrowed) {
  if (typeof connection.destroy === "function") connection.destroy();
  else if (isBorrowed) connection.release(true);
  else connection.end?.()?.catch(() => {});
}
