const MAX_CAUSE_DEPTH = 10;

/** Where Prisma's text continues with PostgreSQL's detail, which quotes rows. */
const PRISMA_DETAIL = /\n(?:DETAIL|HINT):|, detail: Some\(|(?<=\))=\(|(?<=Failing row) contains/;

/** A failed call. `status` is the HTTP status, or 0 if there was no reply. */
export class AgentError extends Error {
  /**
   * @param {number} status
   * @param {string} message
   */
  constructor(status, message) {
    super(message);
    this.status = status;
    this.isTemporary = status === 0 || status === 429 || status >= 500;
  }
}

/** The work must not continue. Roll back, and let it propagate. */
export class StoppedError extends Error {
  /** @override */
  name = "StoppedError";
}

/**
 * Returns one line with the error and its root cause, and never throws. Later lines of a message
 * are left out, because they often contain a row or the parameters of a query.
 *
 * @param {unknown} error
 * @param {number} [limit] the maximum length
 * @param {(text: string) => string} [filter] applied to each part before it is shortened
 */
export function describe(error, limit = 500, filter = String) {
  try {
    const text = `${error}` === "[object Object]" ? JSON.stringify(error) : `${error}`;
    const line = filter(firstLine(text));
    const shortened = abbreviate(line, limit);
    const cause = filter(findCause(error) ?? "");
    if (!cause || shortened.includes(cause.replace(/^\w*error: /i, ""))) return shortened;
    const suffix = ` (${abbreviate(cause, limit * 0.75)})`;
    return abbreviate(line, limit - suffix.length) + suffix;
  } catch {
    return "";
  }
}

/**
 * @param {any} error
 * @returns {string | undefined}
 */
function findCause(error) {
  let root = error;
  for (let depth = 0; depth < MAX_CAUSE_DEPTH; depth++) {
    // Sequelize has the driver's error in `original`, and a failed connection has it in `errors`.
    const cause = root?.cause ?? root?.original ?? root?.errors?.[0];
    if (!cause || (typeof cause !== "string" && typeof cause.message !== "string")) break;
    root = cause;
  }
  const message = `${root?.message ?? root}`.trim();
  // Prisma starts with the call and its source code.
  if (`${root?.name}`.startsWith("PrismaClient")) {
    return message.split(PRISMA_DETAIL)[0]?.split("\n").at(-1)?.trim();
  }
  // Knex puts the lines of the statement in front of the driver's message.
  const isFromDriver = root?.code && (root.severity || root.sqlMessage);
  const afterStatement =
    isFromDriver && /\n[^]* - (.+)/.exec(message.split(" - detail: ")[0] ?? "");
  if (afterStatement) return afterStatement[1];
  if (root === error) return undefined;
  return firstLine(`${root}` === "[object Object]" ? message : `${root}`);
}

/**
 * Skips the line feed with which a message may start, after the name of its class.
 *
 * @param {string} text
 */
function firstLine(text) {
  const joined = text.trim().replace(/^(\w+:)\s+/, "$1 ");
  return /^.*/.exec(joined)?.[0].trim() ?? "";
}

/**
 * Removes the middle, because the cause is usually at the end.
 *
 * @param {string} text
 * @param {number} limit
 */
function abbreviate(text, limit) {
  const characters = [...text];
  if (characters.length <= limit) return text;
  const half = Math.floor((limit - 1) / 2);
  return [...characters.slice(0, half), "…", ...characters.slice(-half)].join("");
}
