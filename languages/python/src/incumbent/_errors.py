"""The exceptions, and the text of an error for the history."""

from __future__ import annotations

from contextlib import suppress

from ._redact import redact

_MAX_ERROR_LENGTH = 500
_MAX_ERROR_PARTS = 4


class AgentError(Exception):
    """A failed call. `status` is the HTTP status, or 0 if there was no reply."""

    def __init__(self, status: int, message: str) -> None:
        super().__init__(message)
        self.status = status
        self.is_temporary = status in (0, 429) or status >= 500

    def __reduce__(self) -> tuple[object, ...]:
        return type(self), (self.status, *self.args), vars(self)


class StoppedError(Exception):
    """The work must not continue. Let it propagate, so that your transaction rolls back."""


class TaskCancelledError(StoppedError):
    """A coroutine was cancelled, at a point that it did not choose."""


def describe(error: BaseException, is_stored: bool = False) -> str:
    """One line with the error and its causes. The root cause survives the limits on length."""
    parts: list[str] = []
    seen: set[int] = set()
    link: BaseException | None = error
    while link is not None and id(link) not in seen:
        seen.add(id(link))
        name, message = type(link).__name__, _first_line(link)
        message = redact(message) if is_stored else message
        # Django and SQLAlchemy repeat the driver's message.
        if not (message and parts and parts[-1].endswith(" " + message)):
            parts.append(f"{name}: {message}" if message else name)
        link = _cause(link)
    del parts[_MAX_ERROR_PARTS - 1 : -1]
    separator = "; caused by "
    if len(text := separator.join(parts)) <= _MAX_ERROR_LENGTH:
        return text
    share = (_MAX_ERROR_LENGTH + len(separator)) // len(parts) - len(separator)
    return separator.join(part[:share] for part in parts)


def _first_line(error: BaseException) -> str:
    """A driver's further lines quote statements and rows."""
    with suppress(Exception):  # It can be empty, and its __str__ can fail.
        return str(error).strip().splitlines()[0]
    return ""


def _cause(error: BaseException) -> BaseException | None:
    if any(base.__name__ == "BaseExceptionGroup" for base in type(error).__mro__):
        return next(iter(getattr(error, "exceptions", ())), None)
    # Not `__context__`: a handler may have replaced that error because it contains a secret.
    return error.__cause__
