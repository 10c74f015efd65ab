"""Sends the agent's statements through the application's database library."""

from __future__ import annotations

import inspect
import sys
from collections.abc import Callable, Iterable
from contextlib import ContextDecorator, closing, suppress
from typing import Any, Protocol

from ._binds import FENCE_OPTION, note_fenced, watch_session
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
_SQLALCHEMY_UNEXECUTED = {"TransactionalContext", "StartableContext", "ClauseElement"}
_SQL_LIBRARIES = {"sqlalchemy", "django", "psycopg", "psycopg2", "asyncpg", "pymysql"}
_EXECUTING_PREFIXES = ("exec", "fetch", "scalar", "query")


class _Cursor(Protocol):
    def execute(self, statement: Any, /) -> Any: ...


class _Connection(Protocol):
    def cursor(self) -> Any: ...


Connection = _Cursor | _Connection
Executor = Connection | Callable[[str], Any]


def execute(cursor: Any, statements: Iterable[str], sql: Json) -> None:
    """After a failure, the abort in `sql` keeps a caller that ignores the error from committing."""
    try:
        send(cursor, statements)
    except Exception:
        abort = sql.get("abort", [])
        try:
            send(cursor, abort[:1])
            rest = abort[1:]
        except Exception:  # noqa: BLE001 - MySQL cannot prepare that statement
            rest = sql.get("abortPrepared", [])
        with suppress(Exception):
            send(cursor, rest)
        raise


async def aexecute(cursor: Any, statements: Iterable[str], sql: Json) -> None:
    try:
        await asend(cursor, statements)
    except Exception:
        abort = sql.get("abort", [])
        try:
            await asend(cursor, abort[:1])
            rest = abort[1:]
        except Exception:  # noqa: BLE001
            rest = sql.get("abortPrepared", [])
        with suppress(Exception):
            await asend(cursor, rest)
        raise


def send(cursor: Any, statements: Iterable[str]) -> None:
    # One call each: that is how the database detects autocommit.
    for statement in statements:
        if inspect.isawaitable(result := _submit(cursor, statement)):
            if inspect.iscoroutine(result):
                result.close()
            raise TypeError("The cursor is asynchronous. Await afence or acomplete instead.")


async def asend(cursor: Any, statements: Iterable[str]) -> None:
    if _executes_through_async_cursor(cursor):
        opened = cursor.cursor()
        async with await opened if inspect.iscoroutine(opened) else opened as it:
            return await asend(it, statements)
    for statement in statements:
        if not inspect.isawaitable(result := _submit(cursor, statement)):
            raise TypeError("The cursor is synchronous. Call fence or complete instead.")
        await result


def _executes_through_async_cursor(target: object) -> bool:
    """The connections of MySQL's asynchronous drivers have no `execute`."""
    return (
        hasattr(target, "__aenter__")
        and hasattr(target, "cursor")
        and not hasattr(target, "execute")
    )


def _submit(target: Any, statement: str) -> Any:
    """Recognizes a library without importing it. The result of an asynchronous one is awaitable."""
    if is_sqlalchemy(target):
        _guard_binds(target)
        text = sys.modules["sqlalchemy"].text(statement.replace(":", r"\:"))
        return target.execute(text.execution_options(**{FENCE_OPTION: True}))
    if _sqlalchemy_bases(target) & _SQLALCHEMY_FACTORIES or isinstance(target, type):
        raise _unsupported(target)
    if hasattr(target, "execute"):
        return target.execute(statement)
    if callable(target) and _may_execute(target):
        result = target(statement)
        if _is_unexecuted(result):
            raise _unsupported(target)
        return result
    if callable(getattr(target, "cursor", None)) and hasattr(cursor := target.cursor(), "execute"):
        with closing(cursor):
            return cursor.execute(statement)
    raise _unsupported(target)


def is_sqlalchemy(value: object) -> bool:
    """Whether it is one of SQLAlchemy's connections or sessions."""
    return bool(_sqlalchemy_bases(value) & _SQLALCHEMY_TRANSACTIONS)


def unscoped(target: Any) -> Any:
    is_scoped = _sqlalchemy_bases(target) & {"scoped_session", "async_scoped_session"}
    return target() if is_scoped else target


def _sqlalchemy_bases(value: object) -> set[str]:
    bases = type(value).__mro__
    return {base.__name__ for base in bases if base.__module__.startswith("sqlalchemy.")}


def _may_execute(function: object) -> bool:
    """`session.begin` or `connection.cursor` would take the statement for an option or a name."""
    name = getattr(function, "__name__", "")
    owner = type(getattr(function, "__self__", None))
    module = getattr(function, "__module__", None) or owner.__module__
    if module.partition(".")[0] in _SQL_LIBRARIES:
        return name.startswith(_EXECUTING_PREFIXES)
    return name != "cursor"


def _is_unexecuted(result: object) -> bool:
    """Whether a function only built something, as a decorator such as `engine.begin()` does."""
    return (
        inspect.isfunction(result)
        or (inspect.isgenerator(result) and not inspect.isawaitable(result))
        or isinstance(result, ContextDecorator)
        or bool(_sqlalchemy_bases(result) & _SQLALCHEMY_UNEXECUTED)
    )


def _guard_binds(target: Any) -> None:
    target = unscoped(target)
    if "Session" in _sqlalchemy_bases(session := getattr(target, "sync_session", target)):
        watch_session(session)
    elif connection := getattr(target, "sync_connection", target):
        note_fenced(connection)


def _unsupported(target: object) -> TypeError:
    return TypeError(
        f"{type_name(target)} cannot execute SQL in your transaction. Pass the transaction's "
        "connection, cursor or SQLAlchemy session, or a function that executes one statement in it."
    )


def type_name(target: object) -> str:
    """Names only the type, because a connection's text can contain a password."""
    if isinstance(target, type):
        return f"The class {target.__name__}"
    if inspect.isfunction(target) or inspect.ismethod(target):
        return f"The function {target.__name__}"
    return f"An object of type {type(target).__name__}"
