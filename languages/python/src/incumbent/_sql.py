"""Sends the agent's statements through the application's database library."""

from __future__ import annotations

import inspect
import sys
from collections.abc import Callable, Iterable
from contextlib import ContextDecorator, closing, suppress
from typing import Any, Protocol

from ._common import Json

_SQLALCHEMY_TRANSACTIONS = {
    "Connection",
    "Session",
    "scoped_session",
    "AsyncConnection",
    "AsyncSession",
    "async_scoped_session",
}
_SQLALCHEMY_FACTORIES = {"Engine", "AsyncEngine", "sessionmaker", "async_sessionmaker"}


class _Cursor(Protocol):
    def execute(self, statement: Any, /) -> Any: ...


class _Connection(Protocol):
    def cursor(self) -> Any: ...


Executor = _Cursor | _Connection | Callable[[str], Any]


def execute(cursor: Any, statements: Iterable[str], sql: Json) -> None:
    """After a failure, the abort in `sql` keeps a caller that ignores the error from committing."""
    try:
        _send(cursor, statements)
    except Exception:
        abort = sql.get("abort", [])
        try:
            _send(cursor, abort[:1])
            rest = abort[1:]
        except Exception:  # noqa: BLE001 - MySQL cannot prepare that statement
            rest = sql.get("abortPrepared", [])
        with suppress(Exception):
            _send(cursor, rest)
        raise


async def aexecute(cursor: Any, statements: Iterable[str], sql: Json) -> None:
    try:
        await _asend(cursor, statements)
    except Exception:
        abort = sql.get("abort", [])
        try:
            await _asend(cursor, abort[:1])
            rest = abort[1:]
        except Exception:  # noqa: BLE001
            rest = sql.get("abortPrepared", [])
        with suppress(Exception):
            await _asend(cursor, rest)
        raise


def _send(cursor: Any, statements: Iterable[str]) -> None:
    # One call each: that is how the database detects autocommit.
    for statement in statements:
        if inspect.isawaitable(result := _submit(cursor, statement)):
            if inspect.iscoroutine(result):
                result.close()
            raise TypeError("The cursor is asynchronous. Await afence or acomplete instead.")


async def _asend(cursor: Any, statements: Iterable[str]) -> None:
    for statement in statements:
        if not inspect.isawaitable(result := _submit(cursor, statement)):
            raise TypeError("The cursor is synchronous. Call fence or complete instead.")
        await result


def _submit(target: Any, statement: str) -> Any:
    """Recognizes a library without importing it. The result of an asynchronous one is awaitable."""
    bases = type(target).__mro__
    sqlalchemy = {base.__name__ for base in bases if base.__module__.startswith("sqlalchemy.")}
    if sqlalchemy & _SQLALCHEMY_TRANSACTIONS:
        return target.execute(sys.modules["sqlalchemy"].text(statement.replace(":", r"\:")))
    if sqlalchemy & _SQLALCHEMY_FACTORIES or isinstance(target, type):
        raise _unsupported(target)
    if hasattr(target, "execute"):
        return target.execute(statement)
    # `connection.cursor` without its parentheses would take the statement for a cursor's name.
    if callable(target) and getattr(target, "__name__", "") != "cursor":
        result = target(statement)
        # `transaction.atomic()` and `engine.begin()` are decorators too, and execute nothing.
        if inspect.isfunction(result) or isinstance(result, ContextDecorator):
            raise _unsupported(target)
        return result
    if callable(getattr(target, "cursor", None)) and hasattr(cursor := target.cursor(), "execute"):
        with closing(cursor):
            return cursor.execute(statement)
    raise _unsupported(target)


def _unsupported(target: object) -> TypeError:
    """Names only the type, because a connection's text can contain a password."""
    if isinstance(target, type):
        what = f"The class {target.__name__}"
    else:
        what = f"An object of type {type(target).__name__}"
    return TypeError(
        f"{what} cannot execute SQL in your transaction. Pass the transaction's connection, "
        "cursor or SQLAlchemy session, or a function that executes one statement in it."
    )
