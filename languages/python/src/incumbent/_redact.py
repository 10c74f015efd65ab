"""Removes secrets from an error before it is shortened and stored. It follows StoredErrors.java."""

import re

# The rest of a word, without the punctuation that follows it.
_REST = r"""(?:[^\s"]*[^\s".,:;)\]}'>`])?"""
# A password can contain a slash, and a truncated URL may have lost its @.
_USER = r"""(?:[\w.%~-]*:[^\s"\d/][^\s"]*@|[^\s"/?#]*[@…])?"""
_HOST = r"(?:[\w.,-]|\[[\da-fA-F:]+\]|:\d+\b){0,255}"
# Its groups are kept. A URL without a host is a local path; urllib3 omits the host.
_URL = rf"(:///)|(://){_USER}({_HOST}){_REST}|(?:(url: /)|\?[\w.%-]+=){_REST}"
_FLAG = (
    r"""(?i)((?:^|[\s'"\[(,])-[\w.-]{0,40}"""
    r"""(?:pass(?:word|wd|phrase)?|pwd|secret|token|key|auth|credentials?)['"]?[=, ]+)"""
    r"""(?:'[^']*'?|"[^"]*"?|\S)""" + _REST
)
# MySQL's -pSECRET and curl's -u USER:SECRET.
_SHORT_FLAG = (
    r"""(\b(?:mysql|mariadb).{0,200}?[\s'"]-p|[\s'"](?:-u|--user)['",= ]+[\w.@-]*:)[^\s'"]+"""
)


def redact(text: str) -> str:
    """Drops each URL's user, path and query, and masks the argument of a secret's flag."""
    for pattern, kept in (_URL, r"\1\2\3\4"), (_FLAG, r"\1***"), (_SHORT_FLAG, r"\1***"):
        text = re.sub(pattern, kept, text, flags=re.ASCII)
    return text
