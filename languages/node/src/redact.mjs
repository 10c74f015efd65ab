/** The rest of a word, without the punctuation that follows it. */
const REST = /(?:[^\s"]*[^\s".,:;)\]}'>`])?/.source;
/** A password can contain a slash, and a truncated URL may have lost its at sign. */
const USER = /(?:[\w.%~-]*:[^\s"\d/][^\s"]*@|[^\s"/?#]*[@…])?/.source;
const HOST = /(?:[\w.,-]|\[[\da-fA-F:]+\]|:\d+\b){0,255}/.source;
/** Its groups are kept. A URL without a host is a local path; urllib3 omits the host. */
const URL_PARTS = new RegExp(
  String.raw`(:///)|(://)${USER}(${HOST})${REST}|(?:(url: /)|\?[\w.%-]+=)${REST}`,
  "g",
);
const FLAG = new RegExp(
  String.raw`((?:^|[\s'"\[(,])-[\w.-]{0,40}` +
    String.raw`(?:pass(?:word|wd|phrase)?|pwd|secret|token|key|auth|credentials?)['"]?[=, ]+)` +
    String.raw`(?:'[^']*'?|"[^"]*"?|\S)${REST}`,
  "gi",
);
/** MySQL's -pSECRET and curl's -u USER:SECRET. */
const SHORT_FLAG =
  /(\b(?:mysql|mariadb).{0,200}?[\s'"]-p|[\s'"](?:-u|--user)['",= ]+[\w.@-]*:)[^\s'"]+/g;

/**
 * Drops each URL's user, path and query, and masks the argument of a secret's flag, before an error
 * is shortened and stored. It follows StoredErrors.java.
 *
 * @param {string} text
 */
export function redact(text) {
  return text.replace(URL_PARTS, "$1$2$3$4").replace(FLAG, "$1***").replace(SHORT_FLAG, "$1***");
}
