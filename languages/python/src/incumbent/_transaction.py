"""Starts and ends the transaction of `Leadership.transaction` in each database library.

MySQL and MariaDB end an ordinary transaction at DDL or a deadlock, and run later statements without
the fence. In an XA transaction they reject both instead. It is never prepared, so the server rolls
it back with its connection, and nothing needs recovery.
"""

from __future__ import annotations

import importlib
import inspect
import logging
import sys
import uuid
from collections.abc import AsyncIterator, Callable, Iterable, Iterator
from contextlib import (
    AbstractContextManager,
    ExitStack,
    asynccontextmanager,
    contextmanager,
    nullcontext,
    suppress,
)
from dataclasses import dataclass
from types import TracebackType
from typing import Any

from ._binds import listen_to
from ._log import log
from ._sql import asend, is_sqlalchemy, send, type_name, unscoped

XA_DIALECTS = ("mysql", "mariadb")

_XA_CANNOT_START = (1399, 1400)  # XAER_RMFAIL and XAER_OUTSIDE
# XAER_NOTA, XA_RB… and a lost connection: the server has rolled back already.
_XA_IS_OVER = (1397, 1402, 1613, 1614, 2006, 2013)
_POSTGRES_OPEN = (1, 2, 3)  # libpq's ACTIVE, INTRANS and INERROR

# After an ignored error, COMMIT would report no failure, and roll back.
_POSTGRES_CHECK = (
    "DO $$ BEGIN IF COALESCE(current_setting('incumbent.fenced', true), '') = '' THEN RAISE "
    "'The fenced transaction has ended early. Do not commit or roll back inside it.' "
    "USING ERRCODE = '25P01'; END IF; END $$"
)
_ALREADY_OPEN = (
    "The connection has an open transaction, so `transaction` cannot start. Commit or roll back "
    "first, even after a read, and do not call it inside `atomic` or `begin`."
)
_ROLLED_BACK = (
    "The transaction was rolled back inside the block, so nothing is committed. Let errors "
    "propagate out of the block."
)


class Transaction:
    """The context manager that `Leadership.transaction` returns. A fake has no dialect."""

    def __init__(
        self, target: Any, dialect: str | None, fence: Callable[[], Iterable[str]]
    ) -> None:
        self._target, self._dialect, self._fence = target, dialect, fence
        self._scope: Any = None

    def __enter__(self) -> None:
        self._scope = self._run(unscoped(self._target))
        self._scope.__enter__()

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> bool | None:
        with _keeping(error):
            return bool(self._scope.__exit__(kind, error, trace))
        return False

    async def __aenter__(self) -> None:
        self._scope = self._arun(unscoped(self._target))
        await self._scope.__aenter__()

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> bool | None:
        with _keeping(error):
            return bool(await self._scope.__aexit__(kind, error, trace))
        return False

    def __del__(self) -> None:
        if self._scope is None:
            log(logging.ERROR, "`transaction` was called without `with`, and has fenced nothing")

    @contextmanager
    def _run(self, target: Any) -> Iterator[None]:
        connection, script = _require_connection(target), _script_for(self._dialect)
        if _is_asynchronous(connection):
            raise TypeError("The connection is asynchronous. Use `async with` instead.")
        scope: Callable[[Any, _Script], AbstractContextManager[None]]
        if is_sqlalchemy(connection):
            scope = _in_sqlalchemy
        elif _is_django(connection):
            scope = _in_django
        else:
            scope = _in_xa if script.xid else _in_driver
        with scope(connection, script):
            send(connection, self._fence())
            yield

    @asynccontextmanager
    async def _arun(self, target: Any) -> AsyncIterator[None]:
        connection, script = _require_connection(target), _script_for(self._dialect)
        if not _is_asynchronous(connection):
            raise TypeError("The connection is synchronous. Use `with` instead.")
        if is_sqlalchemy(connection):
            async with _in_async_sqlalchemy(connection, self._run):
                yield
        else:
            async with (_in_async_xa if script.xid else _in_async_driver)(connection, script):
                await asend(connection, self._fence())
                yield


def _keeping(error: BaseException | None) -> AbstractContextManager[None]:
    """A library's rollback on a lost connection must not replace the block's own error."""
    return nullcontext() if error is None else suppress(Exception)


@dataclass(frozen=True)
class _Script:
    """What a database needs besides the library's own start and end of a transaction."""

    xid: str = ""
    commit: tuple[str, ...] = ()
    is_fake: bool = False


def _script_for(dialect: str | None) -> _Script:
    if dialect in XA_DIALECTS:
        xid = f"'incumbent-{uuid.uuid4().hex}'"
        return _Script(xid, (f"XA END {xid}", f"XA COMMIT {xid} ONE PHASE"))
    return _Script(is_fake=True) if dialect is None else _Script(commit=(_POSTGRES_CHECK,))


def find_connection(target: Any) -> Any:
    """What `transaction` would run on, or None. A pool or a function has no single connection."""
    if isinstance(target, type):
        return None
    if is_sqlalchemy(target) or _is_django(target) or _is_asyncpg(target):
        return target
    if _is_django(django := getattr(target, "db", None)):
        return django
    if hasattr(target, "cursor") and hasattr(target, "commit"):
        # A connection of SQLAlchemy's pool hides the driver's `info`.
        is_pooled = type(target).__module__.startswith("sqlalchemy.")
        return target.dbapi_connection if is_pooled else target
    if hasattr(target, "execute") and hasattr(target, "fetchone"):
        return getattr(target, "connection", None) or target
    return None


def _require_connection(target: Any) -> Any:
    if (connection := find_connection(target)) is None:
        raise _not_a_connection(target)
    return connection


def _not_a_connection(target: object) -> TypeError:
    return TypeError(
        f"{type_name(target)} cannot start a transaction. Pass a connection of psycopg, asyncpg, "
        "a MySQL driver or Django, or a SQLAlchemy connection or session. With any other library, "
        "start the transaction yourself, and call `fence`."
    )


def _is_django(value: object) -> bool:
    return isinstance(getattr(value, "in_atomic_block", None), bool)


def _is_asyncpg(value: object) -> bool:
    return type(value).__module__.startswith("asyncpg.") and hasattr(value, "is_in_transaction")


def _is_asynchronous(connection: Any) -> bool:
    return (
        _is_asyncpg(connection)
        or inspect.iscoroutinefunction(getattr(connection, "commit", None))
        or (hasattr(connection, "__aenter__") and not hasattr(connection, "__enter__"))
    )


@contextmanager
def _in_sqlalchemy(target: Any, script: _Script) -> Iterator[None]:
    """Ends XA in SQLAlchemy's events, because it flushes, runs hooks and rolls back by itself."""
    if getattr(target, "twophase", False):  # It commits without the event below.
        raise TypeError(
            "`transaction` cannot commit a two-phase session. Pass one without `twophase=True`."
        )
    # A session that routes by statement must give us the bind that it gives to the fence.
    route = {"clause": sys.modules["sqlalchemy"].text("SELECT 1")}
    bind = target.get_bind(**route) if hasattr(target, "get_bind") else target
    # A test's session may join the transaction that the test rolls back.
    is_joined = is_sqlalchemy(bind) and bind.in_transaction() and not script.is_fake
    if target.in_transaction() or is_joined:
        raise RuntimeError(_ALREADY_OPEN)
    is_in_xa = is_committed = False

    def commit(connection: Any) -> None:
        nonlocal is_committed
        try:
            for statement in script.commit:
                connection.exec_driver_sql(statement)
        except BaseException:
            # After a failed commit, SQLAlchemy sends no rollback.
            roll_back(connection)
            with suppress(Exception):
                connection.connection.rollback()
            raise
        is_committed = True

    def roll_back(connection: Any) -> None:
        if is_in_xa and not connection.invalidated:
            _roll_back_xa(connection.connection, script.xid, connection.invalidate)

    with ExitStack() as listeners, target.begin():
        connection = target if bind is target else target.connection(bind_arguments=route)
        for event, listener in ("commit", commit), ("rollback", roll_back):
            listeners.callback(listen_to(connection, event, listener))
        if script.xid:
            _start_xa(target, script.xid)
            is_in_xa = True
        yield
    if not is_committed and not script.is_fake:
        raise RuntimeError(_ROLLED_BACK)


@asynccontextmanager
async def _in_async_sqlalchemy(target: Any, run: Callable[[Any], Any]) -> AsyncIterator[None]:
    scope = await target.run_sync(run)
    await target.run_sync(lambda _: scope.__enter__())
    try:
        yield
    except BaseException:
        failure = sys.exc_info()
        await target.run_sync(lambda _: scope.__exit__(*failure))
        raise
    await target.run_sync(lambda _: scope.__exit__(None, None, None))


@contextmanager
def _in_django(connection: Any, script: _Script) -> Iterator[None]:
    """Without `atomic`, the ORM would commit its own blocks, and run `on_commit` too early."""
    if not connection.get_autocommit() and not script.is_fake:
        raise RuntimeError(_ALREADY_OPEN)
    # A durable block rejects any outer one but that of a TestCase.
    atomic = importlib.import_module("django.db.transaction").atomic
    with atomic(connection.alias, durable=True):
        if script.xid:
            _start_xa(connection, script.xid)
        try:
            yield
            if connection.needs_rollback:
                raise RuntimeError(_ROLLED_BACK)
            send(connection, script.commit)
        except BaseException:
            if script.xid:  # After an error, Django's own cursors execute nothing.
                _roll_back_xa(connection.connection, script.xid, connection.close)
            raise


@contextmanager
def _in_driver(connection: Any, script: _Script) -> Iterator[None]:
    _require_idle(connection, script)
    if any(base.__module__.partition(".")[0] == "psycopg" for base in type(connection).__mro__):
        with connection.transaction():
            yield
            send(connection, script.commit)
        return
    # In autocommit mode, psycopg2's `commit` and `rollback` do nothing.
    is_autocommit = getattr(connection, "get_autocommit", lambda: None)() is True
    is_autocommit |= getattr(connection, "autocommit", None) is True
    try:
        send(connection, ["BEGIN"] if is_autocommit else [])
        yield
        send(connection, [*script.commit, "COMMIT"] if is_autocommit else script.commit)
        connection.commit()
    except BaseException:
        with suppress(Exception):
            send(connection, ["ROLLBACK"] if is_autocommit else [])
            connection.rollback()
        raise


@asynccontextmanager
async def _in_async_driver(connection: Any, script: _Script) -> AsyncIterator[None]:
    _require_idle(connection, script)
    if hasattr(connection, "transaction"):
        async with connection.transaction():
            yield
            await asend(connection, script.commit)
        return
    await asend(connection, ["BEGIN"])  # a fake on MySQL
    try:
        yield
    except BaseException:
        with suppress(Exception):
            await connection.rollback()
        raise
    await connection.commit()


def _require_idle(connection: Any, script: _Script) -> None:
    status = getattr(getattr(connection, "info", None), "transaction_status", None)
    if _is_asyncpg(connection):
        is_open = connection.is_in_transaction()
    elif status is None and not script.is_fake:
        raise _not_a_connection(connection)
    else:
        is_open = status in _POSTGRES_OPEN
    if is_open:
        raise RuntimeError(_ALREADY_OPEN)


@contextmanager
def _in_xa(connection: Any, script: _Script) -> Iterator[None]:
    _start_xa(connection, script.xid)
    try:
        yield
        send(connection, script.commit)
    except BaseException:
        _roll_back_xa(connection, script.xid, connection.close)
        raise


@asynccontextmanager
async def _in_async_xa(connection: Any, script: _Script) -> AsyncIterator[None]:
    with _explaining_open_transaction():
        await asend(connection, [f"XA START {script.xid}"])
    try:
        yield
        await asend(connection, script.commit)
    except BaseException:
        is_in_xa = True  # also if the rollback is cancelled
        try:
            with suppress(Exception):
                await asend(connection, [f"XA END {script.xid}"])
            await asend(connection, [f"XA ROLLBACK {script.xid}"])
            is_in_xa = False
        except Exception as error:  # noqa: BLE001
            is_in_xa = _mysql_code(error) not in _XA_IS_OVER
        finally:
            with suppress(Exception):
                if is_in_xa and inspect.isawaitable(closed := connection.close()):
                    await closed
        raise


def _start_xa(target: Any, xid: str) -> None:
    with _explaining_open_transaction():
        send(target, [f"XA START {xid}"])


def _roll_back_xa(connection: Any, xid: str, close: Callable[[], object]) -> None:
    """Raises no error of its own. A connection that stays in XA would keep the fence's lock."""
    with suppress(Exception):  # After a deadlock, only the rollback succeeds.
        send(connection, [f"XA END {xid}"])
    try:
        send(connection, [f"XA ROLLBACK {xid}"])
    except Exception as error:  # noqa: BLE001 - the caller raises the original error
        # PyMySQL has closed a lost connection, and raises an error at the second `close`.
        if _mysql_code(error) not in _XA_IS_OVER and getattr(connection, "open", True):
            with suppress(Exception):
                close()


@contextmanager
def _explaining_open_transaction() -> Iterator[None]:
    try:
        yield
    except Exception as error:
        if _mysql_code(error) in _XA_CANNOT_START:
            raise RuntimeError(_ALREADY_OPEN) from error
        raise


def _mysql_code(error: BaseException | None) -> object:
    return next(iter(getattr(getattr(error, "orig", error), "args", ())), None)
