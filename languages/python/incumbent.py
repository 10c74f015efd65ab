# Generated from src/incumbent by bundle.py. Copy this file, but do not edit it.
"""Leader election with fencing tokens, and scheduled jobs, through `incumbent agent`.

It needs only Python 3.10 or later. See docs/guides/other-languages.md.
"""

from __future__ import annotations

import asyncio
import atexit
import importlib
import inspect
import json
import logging
import math
import os
import re
import signal
import sys
import threading
import time
import traceback
import urllib.error
import urllib.parse
import urllib.request
import uuid
import weakref
from collections import deque
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable, Iterator
from contextlib import AbstractContextManager, ContextDecorator, ExitStack, asynccontextmanager, closing, contextmanager, nullcontext, suppress
from contextvars import Context, ContextVar, copy_context
from dataclasses import dataclass
from datetime import datetime, timezone
from functools import partial
from http.client import HTTPException
from pathlib import Path
from types import TracebackType
from typing import Any, Literal, Protocol, TypeVar


# _common.py
# What the other modules share.

LOG = logging.getLogger("incumbent")

RETRY_SECONDS = 0.25
# How long work may ignore a stop before it counts as hung.
HUNG_SECONDS = 5.0

Json = dict[str, Any]


# _binds.py
# Keeps a fenced SQLAlchemy session from writing through a connection that is not fenced.
#
# The fence is plain SQL, so a session sends it to its default bind, whichever one its entities use.

FENCE_OPTION = "incumbent_fence"

# The root transactions of sessions and of connections.
_FENCED: weakref.WeakSet[Any] = weakref.WeakSet()
_WATCHED_SESSIONS: weakref.WeakSet[Any] = weakref.WeakSet()
_SESSION_OF: weakref.WeakKeyDictionary[Any, weakref.ref[Any]] = weakref.WeakKeyDictionary()
# By event, the listener of each connection that cannot have its own.
_RELAYED: dict[str, weakref.WeakKeyDictionary[Any, Callable[..., None]]] = {}
_RELAY_LOCK = threading.Lock()


def listen_to(connection: Any, event: str, listener: Callable[..., None]) -> Callable[[], object]:
    """Returns a function that removes the listener."""
    sqlalchemy = sys.modules["sqlalchemy"]
    try:
        sqlalchemy.event.listen(connection, event, listener)
    except sqlalchemy.exc.InvalidRequestError:
        # SQLAlchemy 1.4 finds no events on a connection of `engine.execution_options()`.
        with _RELAY_LOCK:
            if event not in _RELAYED:
                _RELAYED[event] = weakref.WeakKeyDictionary()
                sqlalchemy.event.listen(sqlalchemy.engine.Engine, event, _relay_for(event))
        _RELAYED[event][connection] = listener
        return partial(_RELAYED[event].pop, connection)
    return partial(sqlalchemy.event.remove, connection, event, listener)


def _relay_for(event: str) -> Callable[..., None]:
    def relay(connection: Any, *arguments: object) -> None:
        if listener := _RELAYED[event].get(connection):
            listener(connection, *arguments)

    return relay


def note_fenced(connection: Any) -> None:
    if transaction := connection.get_transaction():
        _FENCED.add(transaction)


def watch_session(session: Any) -> None:
    """The listeners stay, and reject nothing outside a fenced transaction."""
    if session not in _WATCHED_SESSIONS:
        _WATCHED_SESSIONS.add(session)
        listen = sys.modules["sqlalchemy"].event.listen
        listen(session, "after_begin", _watch_connection)
        # These find the connections that the session had opened before the fence.
        listen(session, "do_orm_execute", _before_statement)
        listen(session, "after_transaction_create", _before_writes)
        listen(session, "after_transaction_end", _after_writes)


def _before_statement(state: Any) -> None:
    session = state.session
    if state.execution_options.get(FENCE_OPTION):
        note_fenced(session.connection(bind_arguments=dict(state.bind_arguments)))
        _FENCED.add(session.get_transaction())
    elif _is_write(state.statement) and session.get_transaction() in _FENCED:
        connection = session.connection(bind_arguments=dict(state.bind_arguments))
        _watch_connection(session, None, connection)


def _before_writes(session: Any, transaction: Any) -> None:
    """A flush and the `bulk_` methods use a subtransaction, but no event names their binds."""
    if transaction.parent and not transaction.nested and session.get_transaction() in _FENCED:
        session.get_bind = partial(_get_watched_bind, session, session.get_bind)


def _after_writes(session: Any, _: object) -> None:
    if getattr(session.get_bind, "func", None) is _get_watched_bind:
        session.get_bind = session.get_bind.args[1]


def _get_watched_bind(session: Any, get_bind: Any, *args: object, **kwargs: object) -> Any:
    bind = get_bind(*args, **kwargs)
    _watch_connection(session, None, session.connection(bind_arguments={"bind": bind}))
    return bind


def _watch_connection(session: Any, _: object, connection: Any) -> None:
    if connection not in _SESSION_OF:
        listen_to(connection, "before_execute", _reject_unfenced_write)
    _SESSION_OF[connection] = weakref.ref(session)


def _reject_unfenced_write(
    connection: Any, statement: Any, _many: object, _parameters: object, _options: object
) -> None:
    session = _SESSION_OF[connection]()
    if (
        _is_write(statement)
        and session is not None
        and session.get_transaction() in _FENCED
        and connection.get_transaction() not in _FENCED
    ):
        raise RuntimeError(
            "This SQLAlchemy session is fenced, but writes through a bind that is not. Also pass "
            'session.connection(bind_arguments={"mapper": YourModel}) to `fence`, or use another '
            "session for writes that need no fence. On MySQL and MariaDB, pass a connection to "
            "`transaction`, and bind the session to it."
        )


def _is_write(statement: object) -> bool:
    """`select().from_statement(…)` has the write as its element."""
    return any(
        getattr(it, "is_dml", False) for it in (statement, getattr(statement, "element", None))
    )


# _redact.py
# Removes secrets from an error before it is shortened and stored. It follows StoredErrors.java.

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


# _hosts.py
# The life cycle of the process: signals, its exit, uWSGI and multiprocessing.

_SAME_SIGNAL_SECONDS = 1.0

MISSING_MAIN_GUARD = (
    "multiprocessing is importing the main script in a child process, which must not campaign. "
    'Call the agent under `if __name__ == "__main__":`.'
)


def is_reimporting_main() -> bool:
    """The start methods `spawn` and `forkserver` run the main script again, under this name."""
    return any(
        frame.f_code.co_name == "<module>" and frame.f_globals.get("__name__") == "__mp_main__"
        for frame, _ in traceback.walk_stack(sys._getframe())
    )


def check_uwsgi() -> None:
    """Raises RuntimeError if uWSGI would never let a background thread run."""
    uwsgi: Any = sys.modules.get("uwsgi")
    # A mule runs its own script, and gevent's threads are greenlets.
    if not hasattr(uwsgi, "has_threads") or uwsgi.mule_id() or _has_green_threads():
        return
    if not uwsgi.has_threads:
        raise RuntimeError(
            "uWSGI has disabled Python's threads, so no service or job would run. "
            "Start uWSGI with --enable-threads."
        )
    if uwsgi.masterpid() == os.getpid():
        LOG.warning(
            "incumbent: the work runs in uWSGI's master, which does not wait for it at shutdown. "
            "Start uWSGI with --lazy-apps, or call start after the fork."
        )


def _has_green_threads() -> bool:
    monkey = sys.modules.get("gevent.monkey")
    return bool(monkey and monkey.is_module_patched("threading"))


def at_exit(stop: Callable[[], None]) -> None:
    """Calls `stop` when the interpreter exits, possibly twice.

    Before `atexit`, Python shuts down all executors and waits for their threads. Work could then
    use neither `asyncio.to_thread` nor a pool, and work in a pool would never be asked to stop.
    A child of `multiprocessing` may not run `atexit` at all.
    """

    def stop_unless_the_program_continues() -> None:
        if not any(map(_keeps_the_program_running, threading.enumerate())):
            stop()

    atexit.register(stop)
    with suppress(ImportError, AttributeError, RuntimeError):
        # These register their hooks on import, and the last hook runs first.
        importlib.import_module("concurrent.futures.thread")
        importlib.import_module("concurrent.futures.process")
        threading._register_atexit(stop_unless_the_program_continues)  # type: ignore[attr-defined]


def _keeps_the_program_running(thread: threading.Thread) -> bool:
    """An executor's thread is not a daemon, but ends with the main thread if it is idle."""
    if thread.daemon or thread is threading.main_thread():
        return False
    frame = sys._current_frames().get(thread.ident or 0)
    place = frame and (frame.f_globals.get("__name__"), frame.f_code.co_name)
    return place != ("concurrent.futures.thread", "_worker")


@contextmanager
def stop_on_signal(stop: Callable[[], None]) -> Iterator[Callable[[], None]]:
    """Calls `stop` at the first SIGTERM or SIGINT, and ignores both for a second.

    A signal to a process group arrives twice if a launcher also forwards it. Call the yielded
    function regularly: it restores the default action, which works even while the GIL is held.
    """
    ignore_until = math.inf
    pid = os.getpid()
    previous: dict[int, Any] = {}

    def restore() -> None:
        for number, handler in previous.items():
            signal.signal(number, handler or signal.SIG_DFL)

    def restore_if_due() -> None:
        if time.monotonic() >= ignore_until:
            restore()

    def handle(number: int, _: object) -> None:
        nonlocal ignore_until
        # A forked child inherits the handler.
        if pid != os.getpid() or time.monotonic() >= ignore_until:
            restore()
            signal.raise_signal(number)
        elif ignore_until == math.inf:
            ignore_until = time.monotonic() + _SAME_SIGNAL_SECONDS
            stop()

    if threading.current_thread() is threading.main_thread():
        for number in signal.SIGTERM, signal.SIGINT:
            previous[number] = signal.signal(number, handle)
    try:
        yield restore_if_due
    finally:
        restore()


# _log.py
# Logs on a thread of its own, because the application's handlers can block or raise.
#
# Heartbeats, supervisors and releases log here. A call from the application can use `LOG` directly.

_MAX_QUEUED_RECORDS = 1000
_FLUSH_SECONDS = 2.0
_BLOCKED_SECONDS = 2.0


class LogQueue:
    """One process's records that the logger `incumbent` has not handled yet."""

    def __init__(self) -> None:
        self._pid = os.getpid()
        self._changed = threading.Condition()
        self._records: deque[tuple[Context, logging.LogRecord]] = deque()
        self._dropped = 0
        self._flush_deadline = 0.0
        self._has_writer = False

    def start(self) -> None:
        """Call it early, so that a lack of threads can be logged. Each record tries it again."""
        with self._changed, suppress(RuntimeError):
            if not self._has_writer:
                threading.Thread(target=self._write, name="incumbent log", daemon=True).start()
                self._has_writer = True

    def put(self, record: logging.LogRecord) -> None:
        # A traceback keeps the work's variables alive, such as a connection that it left open.
        if record.exc_info and self._is_blocked():
            record.exc_text = logging.Formatter().formatException(record.exc_info)
            record.exc_info = None
        with self._changed:
            if len(self._records) < _MAX_QUEUED_RECORDS:
                self._records.append((copy_context(), record))
                self._flush_deadline = time.monotonic() + _FLUSH_SECONDS
                self._changed.notify_all()
            else:
                self._dropped += 1
        self.start()

    def flush(self, timeout: float = _FLUSH_SECONDS) -> None:
        """Waits briefly for the handlers, because the process may be about to exit."""
        with self._changed:
            left = min(timeout, self._flush_deadline - time.monotonic())
            self._changed.wait_for(lambda: not self._records, max(left, 0))

    def _is_blocked(self) -> bool:
        with self._changed:
            if not self._records:
                return False
            _, oldest = self._records[0]
            return time.time() - oldest.created >= _BLOCKED_SECONDS

    def _write(self) -> None:
        while True:
            with self._changed:
                self._changed.wait_for(lambda: self._records)
            if self._pid != os.getpid():  # Under gevent, it continues in a forked child.
                return
            self._write_oldest()

    def _write_oldest(self) -> None:
        context, record = self._records[0]
        with suppress(Exception, SystemExit):  # There is nowhere else to report it.
            context.run(LOG.handle, record)
        with self._changed:
            self._records.popleft()
            if self._dropped and not self._records:
                log(logging.WARNING, "the log was blocked, and lost %d messages", self._dropped)
                self._dropped = 0
            self._changed.notify_all()


# By process id, because a forked child inherits no thread, and possibly a held lock.
_LOG_QUEUES: dict[int, LogQueue] = {}


def log_queue() -> LogQueue:
    return _LOG_QUEUES.get(os.getpid()) or _LOG_QUEUES.setdefault(os.getpid(), LogQueue())


def log(level: int, message: str, *args: object, exc_info: bool = False) -> None:
    """Queues a record with the caller's time, thread name and context variables."""
    with suppress(Exception):  # The application can replace the record factory.
        if LOG.isEnabledFor(level):
            caller = sys._getframe(1)
            record = LOG.makeRecord(
                LOG.name,
                level,
                caller.f_code.co_filename,
                caller.f_lineno,
                "incumbent: " + message,
                args,
                sys.exc_info() if exc_info else None,
                caller.f_code.co_name,
            )
            log_queue().put(record)


# _sql.py
# Sends the agent's statements through the application's database library.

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


# _errors.py
# The exceptions, and the text of an error for the history.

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


# _django.py
# Replaces Django's stale database connections, which Django does only between requests.
#
# Nothing here imports Django or raises an error, so it never changes the outcome of the work.

# Other work can occupy the thread of `sync_to_async`. Its queue keeps the order without us.
_SYNC_THREAD_WAIT_SECONDS = 1.0
_AWAITED_WORK: set[object] = set()


def close_stale_connections(*, only_broken: bool = False) -> None:
    """Closes this thread's connections that are broken, or older than CONN_MAX_AGE."""
    if not _uses_django():
        return
    with _ignoring_errors():
        for connection in sys.modules["django.db"].connections.all():
            with _ignoring_errors():
                # Closing would roll back the writes of whatever opened the block.
                if connection.connection is None or connection.in_atomic_block:
                    continue
                if not only_broken:
                    connection.close_if_unusable_or_obsolete()
                if connection.connection is not None and not connection.is_usable():
                    connection.close()


def close_broken_shared_connections() -> None:
    """For a plain function, which reaches the thread of `sync_to_async` through `asyncio.run`."""
    if _uses_django():
        with _ignoring_errors():
            executor = sys.modules["asgiref.sync"].SyncToAsync.single_thread_executor
            if executor._threads:
                executor.submit(close_stale_connections, only_broken=True)


@contextmanager
def fresh_async_connections(loop: asyncio.AbstractEventLoop) -> Iterator[None]:
    """Closes the stale connections of the thread that `sync_to_async` uses for this loop."""
    work = object()
    _close_on_sync_thread(loop)
    _AWAITED_WORK.add(work)
    try:
        yield
    finally:
        _AWAITED_WORK.discard(work)
        _close_on_sync_thread(loop)


def _close_on_sync_thread(loop: asyncio.AbstractEventLoop) -> None:
    if _uses_django() and not loop.is_closed():
        with _ignoring_errors():
            close = sys.modules["asgiref.sync"].sync_to_async(close_stale_connections)
            # Other work shares these connections, and may have a server-side cursor open.
            call = close(only_broken=bool(_AWAITED_WORK))
            asyncio.run_coroutine_threadsafe(call, loop).result(_SYNC_THREAD_WAIT_SECONDS)


def _uses_django() -> bool:
    with suppress(KeyError, AttributeError):  # Another thread may still be importing it.
        return "django.db" in sys.modules and bool(sys.modules["django.conf"].settings.configured)
    return False


@contextmanager
def _ignoring_errors() -> Iterator[None]:
    try:
        yield
    except Exception:  # noqa: BLE001 - the work reports a connection that is still broken
        log(logging.DEBUG, "Django's stale connections were not closed", exc_info=True)


# _transaction.py
# Starts and ends the transaction of `Leadership.transaction` in each database library.
#
# MySQL and MariaDB end an ordinary transaction at DDL or a deadlock, and run later statements without
# the fence. In an XA transaction they reject both instead. It is never prepared, so the server rolls
# it back with its connection, and nothing needs recovery.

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


# _http.py
# Calls to the agent.

# The agent is never behind the environment's proxy.
_OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))
_QUIET_SECONDS = 60.0
_LOOPBACK = re.compile(r"localhost|127(\.[0-9]{1,3}){3}|::1")
# It is outside the versioned API, and its reply is not JSON.
HEALTH_PATH = "/health"


@dataclass(frozen=True)
class Reply:
    """The body of a reply, and the monotonic and wall time at which its request was sent."""

    body: Json
    sent: float
    sent_wall: float


class Http:
    def __init__(self, url: str, token: str) -> None:
        if urllib.parse.urlsplit(url).scheme not in ("http", "https"):
            raise ValueError("The agent's URL is not an HTTP URL. Write it as http://HOST:PORT.")
        self._url = url.rstrip("/")
        self._recent_problems: dict[str, tuple[float]] = {}
        self._headers = {"Content-Type": "application/json"}
        if token := token.removeprefix("\ufeff").strip():
            if not token.isprintable():
                raise ValueError("The agent's token has a control character. Use a single line.")
            self._headers["Authorization"] = "Bearer " + token

    def _default_token(self) -> str:
        """Reads the file for each call, because the agent may start after this process."""
        url = urllib.parse.urlsplit(self._url)
        if "Authorization" not in self._headers and _LOOPBACK.fullmatch(url.hostname or ""):
            with suppress(OSError, RuntimeError, ValueError):
                file = Path.home() / ".incumbent" / f"agent-{url.port or 80}.token"
                if re.fullmatch("[!-~]+", token := file.read_text("ascii").strip()):
                    return token
        return ""

    def is_news(self, problem: str) -> bool:
        """True once a minute for a problem, of which every service and job may hear.

        It takes no lock, because a forked child could inherit that while it is held.
        """
        now = (time.monotonic(),)  # An object that only this call has.
        for text, (logged,) in self._recent_problems.copy().items():
            if now[0] - logged >= _QUIET_SECONDS:
                self._recent_problems.pop(text, None)
        return self._recent_problems.setdefault(problem, now) is now

    def call(
        self,
        path: str,
        body: object = None,
        timeout: float = 20,
        headers: dict[str, str] | None = None,
    ) -> Reply:
        is_api = path != HEALTH_PATH
        url = self._url + ("/v1" if is_api else "") + path
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(url, data, self._headers | (headers or {}))
        if token := self._default_token():
            request.add_unredirected_header("Authorization", "Bearer " + token)
        sent, sent_wall = time.monotonic(), time.time()
        try:
            try:
                with _OPENER.open(request, timeout=timeout) as response:
                    return Reply(json.load(response) if is_api else {}, sent, sent_wall)
            except urllib.error.HTTPError as error:
                with error:
                    message = _message(error.read().decode())
                if error.code == 401:
                    if token != self._default_token():  # The agent has just created it.
                        return self.call(path, body, timeout, headers)
                    message += " (as $INCUMBENT_AGENT_TOKEN, or with Agent(token=...))"
                raise AgentError(error.code, message) from None
        except (OSError, HTTPException, ValueError) as error:
            raise AgentError(0, f"no reply from the agent: {error}") from error


def _message(body: str) -> str:
    with suppress(ValueError, LookupError, TypeError):  # A proxy may have replied.
        return str(json.loads(body)["error"]["message"])
    return body.strip()


# _leadership.py
# What a service or a job receives: its grant, its lease and its fence.

BLOCKED = (
    "This process sent no heartbeat in time, probably because a call held the GIL or blocked "
    "gevent's event loop, or because the process was paused. Move such calls to a child process, "
    "or raise the agent's --ttl."
)
NOT_RENEWED = "The agent could not renew it. Check the agent's log and its coordinator."


class Leadership:
    """One grant. Write inside `transaction`, or pass `token` or `grant` with each write.

    Thread-safe. In a forked child it is never valid, but `token` and `grant` can be read.
    """

    def __init__(self, reply: Reply) -> None:
        self.token: int = reply.body["token"]
        self.grant: str = reply.body["grant"]
        self._sql: Json = reply.body.get("sql", {})
        self._reply = reply
        self._pid = os.getpid()
        self._lost = False
        self._loss_cause: str | None = None  # None if the lease was given up on purpose.
        self._expiry_cause = BLOCKED  # The likely cause if the lease runs out now.
        self._longest_millis = 0
        self._lock = threading.RLock()
        self._stop = threading.Event()
        self._stop_seen = False  # Whether the work has been told that it must stop.
        self._waiters: dict[asyncio.Event, asyncio.AbstractEventLoop] = {}

    def remaining(self) -> float:
        """The seconds of validity that are left. Once it is 0, it stays 0."""
        if self._pid != os.getpid():  # First, because a child can inherit a held lock.
            return 0
        with self._lock:
            reply = self._reply
            wall = time.time() - reply.sent_wall
            elapsed = time.monotonic() - reply.sent
            left: float = reply.body["validMillis"] / 1000 - elapsed
            # The monotonic clock may stand still while the machine is suspended.
            suspended = wall - elapsed > reply.body["maxWallGainMillis"] / 1000
            if left <= 0 or suspended:
                self._lose(self._expiry_cause)
            return 0 if self._lost else left

    def should_stop(self, wait: float = 0) -> bool:
        """Whether the work must stop. Waits up to `wait` seconds for that."""
        if stops := self._stops(wait):
            self._stop_seen = True
        return stops

    def _stops(self, wait: float = 0) -> bool:
        """`should_stop` for the library's own checks, which the work does not see."""
        end = time.monotonic() + wait
        while (left := self.remaining()) > 0 and not self._stop.is_set():
            if (pause := min(left, end - time.monotonic())) <= 0:
                return False
            self._stop.wait(pause)
        return True

    async def ashould_stop(self, wait: float = 0) -> bool:
        """Like `should_stop`, without blocking the event loop."""
        await self._await_stop(wait)
        return self.should_stop()

    async def _await_stop(self, wait: float) -> None:
        end, event, loop = time.monotonic() + wait, asyncio.Event(), asyncio.get_running_loop()
        self._waiters[event] = loop
        try:
            await asyncio.sleep(0)
            while not self._stops() and (pause := end - time.monotonic()) > 0:
                timer = loop.call_later(min(pause, self.remaining()), event.set)
                await event.wait()
                timer.cancel()
                event.clear()
        finally:
            del self._waiters[event]

    def raise_if_stopping(self) -> None:
        """Raises StoppedError if the work must stop."""
        if self.should_stop():
            raise StoppedError(f"The work under token {self.token} must stop.")

    def transaction(self, connection: Connection, name: str | None = None) -> Transaction:
        """Runs a `with` or `async with` block in a fenced transaction, and commits it.

        It cannot commit after a successor has started. An error in the block rolls it back, and
        propagates. If the connection is lost during the commit, the outcome is unknown.

        `connection` is a driver's or Django's connection or cursor, or a SQLAlchemy connection or
        session. `name` selects one of several fences. A session is fenced as by `fence`.

        Before the block, it raises RuntimeError if a transaction is open, StoppedError if the lease
        has ended, and the driver's error for a stale grant.

        On MySQL and MariaDB this is an XA transaction. The server rejects DDL, `commit()` and every
        write after a deadlock, with error 1399. To retry, repeat the whole block.
        """
        return Transaction(connection, self._dialect(name), lambda: self._statements("fence", name))

    def fence(self, cursor: Executor, name: str | None = None) -> None:
        """Fences the open transaction, so that it cannot commit after a successor has started.

        `cursor` is a cursor, a driver's or Django's connection, a SQLAlchemy connection or session,
        or a function that executes a statement. `name` selects one of several fences.

        Raises StoppedError if the lease has ended, and the driver's error for a stale grant or in
        autocommit mode. The transaction can then only roll back. Raises TypeError for any other
        kind of `cursor`.

        On MySQL and MariaDB, it raises TypeError for whatever `transaction` accepts. With a
        function, statements after DDL or a deadlock are not fenced there.

        A session is fenced on its default bind. Until its transaction ends, a flush or a write
        through another bind raises RuntimeError, unless you fence that connection too.

        Above READ COMMITTED, it fixes PostgreSQL's snapshot, so run LOCK TABLE before it.
        """
        execute(cursor, self._fence_statements(cursor, name), self._find_sql(name))

    async def afence(self, cursor: Executor, name: str | None = None) -> None:
        """Like `fence`, for an asynchronous driver."""
        await aexecute(cursor, self._fence_statements(cursor, name), self._find_sql(name))

    def _fence_statements(self, cursor: Executor, name: str | None) -> Iterator[str]:
        is_mysql = self._find_sql(name).get("dialect") in XA_DIALECTS
        if is_mysql and find_connection(cursor) is not None:
            raise TypeError(
                "On MySQL and MariaDB, DDL or a deadlock would end the fence without notice. Write "
                "`with leadership.transaction(connection):` in place of `fence` and your own "
                "transaction."
            )
        yield from self._statements("fence", name)

    def _dialect(self, name: str | None) -> str | None:
        return str(self._require_sql(name).get("dialect"))

    def _find_sql(self, name: str | None) -> Json:
        found = [sql for key, sql in self._sql.items() if name in (None, key)]
        return found[0] if len(found) == 1 else {}

    def _require_sql(self, name: str | None) -> Json:
        self._require_valid()
        if not (sql := self._find_sql(name)):
            raise ValueError(
                f"The SQL fences of this leadership are {list(self._sql)}. "
                "Campaign with a PostgreSQL or MySQL fence, and name it if there are several."
            )
        return sql

    def _statements(self, kind: str, name: str | None) -> Iterator[str]:
        if not (statements := self._require_sql(name)[kind]):
            raise ValueError("The job is not transactional. Set transactional=True.")
        yield from statements
        self._require_valid()

    def _require_valid(self) -> None:
        if self._pid != os.getpid():
            raise StoppedError("The leadership belongs to the parent process. Write from there.")
        if self.remaining() == 0:
            raise StoppedError(f"The lease of token {self.token} has ended.")

    def _renew(self, reply: Reply) -> None:
        with self._lock:
            if self.remaining() > 0:
                self._reply = reply
                # While the agent cannot renew its own lease, each reply is valid for less time.
                self._longest_millis = max(self._longest_millis, reply.body["validMillis"])
                is_short = reply.body["validMillis"] <= self._longest_millis / 4
                self._expiry_cause = NOT_RENEWED if is_short else BLOCKED
            if reply.body["state"] != "leading":
                self._request_stop()

    def _request_stop(self) -> None:
        self._stop.set()
        for event, loop in self._waiters.copy().items():
            with suppress(RuntimeError):  # The loop is closed.
                loop.call_soon_threadsafe(event.set)

    def _suspect(self, cause: str) -> None:
        """Notes why a heartbeat has failed."""
        with self._lock:
            if self.remaining() > 0:
                self._expiry_cause = cause

    def _lose(self, cause: str | None = None) -> None:
        if not self._lost:
            self._loss_cause = cause
        self._lost = True
        self._request_stop()


class Run(Leadership):
    """One attempt of a job. All attempts of a run have the same `idempotency_key`."""

    def __init__(self, reply: Reply) -> None:
        super().__init__(reply)
        run = reply.body["run"]
        self.job: str = run["job"]
        self.scheduled_for = datetime.fromtimestamp(run["scheduledForMillis"] / 1000, timezone.utc)
        self.attempt: int = run["attempt"]
        self.idempotency_key: str = run["idempotencyKey"]
        self.manual: bool = run["manual"]
        self._is_transactional = bool(self._find_sql(None).get("complete"))
        self._lacks_completion = self._is_transactional

    def complete(self, cursor: Executor) -> None:
        """Records a transactional job's success in the fenced transaction, before its commit."""
        execute(cursor, self._completion(), self._find_sql(None))

    async def acomplete(self, cursor: Executor) -> None:
        """Like `complete`, for an asynchronous driver."""
        await aexecute(cursor, self._completion(), self._find_sql(None))

    def _completion(self) -> Iterator[str]:
        if (reason := self._reply.body.get("reason")) in ("cancelled", "timeout"):
            raise StoppedError(f"The run {self.idempotency_key} cannot complete: {reason}.")
        yield from self._statements("complete", None)
        self._lacks_completion = False


# _asyncio.py
# Runs `async def` functions on an event loop, for the supervisor's threads.

_STALL_SECONDS = 60.0
_STALL_FRAMES = 5
_STALLED = "The event loop has not answered for a minute. See the application's log."


class LoopProbe:
    """Detects a hung event loop, whose work keeps leading because nothing can stop it."""

    def __init__(self, loop: asyncio.AbstractEventLoop, label: str) -> None:
        self._loop = loop
        self._label = label
        self._asked: float | None = None  # None once the loop has answered.
        self._thread = 0  # The loop's, once it has answered.
        self._is_logged = False

    def find_stall(self) -> str:
        """Returns the problem, if any, and logs its start and its end. Call it regularly."""
        if (asked := self._asked) is None:
            self._asked = time.monotonic()
            with suppress(RuntimeError):  # The loop is closed.
                self._loop.call_soon_threadsafe(self._answer)
        is_stalled = asked is not None and time.monotonic() - asked >= _STALL_SECONDS
        if is_stalled and not self._is_logged:
            frame = sys._current_frames().get(self._thread)
            log(
                logging.ERROR,
                "the event loop of the %s has not answered for a minute, and no standby can take "
                "over. Move blocking code to a plain `def` or a thread, or restart this process.%s",
                self._label,
                "\n" + "".join(traceback.format_stack(frame, _STALL_FRAMES)) if frame else "",
            )
        elif self._is_logged and not is_stalled:
            log(logging.WARNING, "the event loop of the %s answers again", self._label)
        self._is_logged = is_stalled
        return _STALLED if is_stalled else ""

    def _answer(self) -> None:
        self._thread = threading.get_ident()
        self._asked = None


async def drive(
    work: Awaitable[object],
    leadership: Leadership,
    cancel_after: float,
    may_finish: Callable[[], bool],
) -> BaseException | None:
    """Awaits the work. Its error is returned, because a SystemExit would stop the event loop.

    After a stop, `cancel_after` counts from when `may_finish` is false.
    """
    task = asyncio.current_task()

    async def cancel_when_due() -> None:
        await leadership._await_stop(math.inf)
        while may_finish() and (left := leadership.remaining()) > 0:
            await asyncio.sleep(min(left, RETRY_SECONDS))
        end = time.monotonic() + cancel_after
        while (left := min(leadership.remaining(), end - time.monotonic())) > 0:
            await asyncio.sleep(min(left, RETRY_SECONDS))
        if task:
            task.cancel()

    watcher = asyncio.create_task(cancel_when_due())
    try:
        leadership._require_valid()  # The event loop may have been busy.
        await work
        return None
    except asyncio.CancelledError:
        return TaskCancelledError("The task was cancelled.")
    except (Exception, SystemExit) as error:  # noqa: BLE001
        return error
    finally:
        watcher.cancel()
        if inspect.iscoroutine(work):
            work.close()


def running_loop() -> asyncio.AbstractEventLoop | None:
    with suppress(RuntimeError):
        return asyncio.get_running_loop()
    return None


def start_loop() -> asyncio.AbstractEventLoop:
    loop = asyncio.new_event_loop()

    def run() -> None:
        loop.run_forever()
        loop.close()

    try:
        threading.Thread(target=run, name="incumbent", daemon=True).start()
    except RuntimeError:
        loop.close()
        raise
    return loop


# _candidacy.py
# The agent's protocol: registration, heartbeats and the confirmation of a stop.

_LOSS_CAUSES = {
    "no-heartbeat": BLOCKED,
    "lease-lost": NOT_RENEWED,
    "shutdown": "The agent has shut down. Stop it after the application, or raise its --grace.",
}


class Candidacy:
    """One registration. A thread polls it, so that its owner's wait can be cancelled.

    Under gevent, both continue in a forked child. There they end without calling the agent.
    """

    def __init__(
        self,
        http: Http,
        request: Json,
        on_hung: Callable[[Candidacy], None] | None = None,
        *,
        as_lock: bool = False,
    ) -> None:
        # What to report about the newest grant. A worker may not even have seen it.
        self.outcome: Json = {"declined": True} if "job" in request else {}
        self.outcome_headers: dict[str, str] = {}  # Not in the body, which old agents check.
        self.stall = ""  # Why the work makes no progress. The heartbeats report it.
        self._http = http
        self._request = request | {"requestId": uuid.uuid4().hex}
        self._headers = {"Incumbent-Lock": "true"} if as_lock else {}
        self._pid = os.getpid()
        self._changed = threading.Condition()
        self._path = ""
        self._token = 0
        self._held: Leadership | None = None
        self._rejection: AgentError | None = None
        self._problem: str | None = None
        self._on_hung = on_hung
        self._cancelled = self._ended = False
        threading.Thread(target=self._poll, name="incumbent", daemon=True).start()

    def await_grant(self) -> Leadership | None:
        """Returns None once the candidacy has ended or was cancelled."""
        with self._changed:
            self._changed.wait_for(lambda: self._held or self._cancelled or not self._is_open())
            if self._rejection:
                raise self._rejection
            return self._held if self._is_open() and not self._cancelled else None

    def cancel(self) -> None:
        """Asks the work to stop. The heartbeats continue until `leave`."""
        with self._changed:
            self._cancelled = True
            if self._held:
                self._held._request_stop()
            self._changed.notify_all()

    def confirm(self, run: Run) -> bool:
        """Reports a run's end, and returns whether the candidacy continues."""
        self.outcome["token"] = run.token
        if self._cancelled or (left := run.remaining()) == 0:
            return False
        end = time.monotonic() + left
        with self._changed:
            self._held = None
            run._lose()
        while self._pid == os.getpid():
            try:
                self._http.call(self._path + "/stopped", self.outcome, 2, self.outcome_headers)
                self.outcome, self.outcome_headers = {"declined": True}, {}
                return True
            except AgentError as error:
                if not error.is_temporary or time.monotonic() > end:
                    break
                time.sleep(RETRY_SECONDS)
        return False

    def leave(self) -> None:
        """Confirms that no work runs. If this fails, the successor waits for the lease instead."""
        if self._pid != os.getpid():
            return
        self.end()
        body = {"stopped": True} | self.outcome
        for _ in range(2):
            if self._path and self._pid == os.getpid():
                with suppress(AgentError):
                    self._http.call(self._path + "/leave", body, 2, self.outcome_headers)
                    return

    def end(self, cause: str | None = None) -> None:
        """Ends the lease and the heartbeats. With a `cause`, the lease counts as lost."""
        with self._changed:
            self._ended = True
            if self._held and self._held.remaining() > 0:  # Else it ran out first.
                self._held._lose(cause)
            self._changed.notify_all()

    def log_lost_lease(self, label: str, leadership: Leadership) -> None:
        """Logs once that the lease ended under running work, if it did."""
        if self._pid != os.getpid() or leadership.remaining() > 0:
            return
        with self._changed:
            cause, leadership._loss_cause = leadership._loss_cause, None
        if cause:
            effect = "the run may be repeated" if isinstance(leadership, Run) else "it must stop"
            log(logging.WARNING, "the %s lost its lease, so %s. %s", label, effect, cause)

    def _is_open(self) -> bool:
        return self._pid == os.getpid() and not self._ended

    def _poll(self) -> None:
        state = ""
        try:
            while self._is_open():
                with self._changed:
                    left = self._held.remaining() if self._held else 30
                if left == 0:
                    return
                query = f"?while={state}&waitMillis={min(int(left * 1000 / 3), 10000)}"
                try:
                    if self._path:
                        headers = {"Incumbent-Stalled": self.stall} if self.stall else {}
                        reply = self._http.call(self._path + query, None, left * 0.75, headers)
                    else:
                        reply = self._register()
                    state = reply.body["state"]
                    self._accept(reply)
                except AgentError as error:
                    self._handle(error)
        finally:
            self.end()
            if self._on_hung and self._held:
                time.sleep(HUNG_SECONDS)
                if self._pid == os.getpid():
                    self._on_hung(self)  # It has no effect if the owner has left.

    def _handle(self, error: AgentError) -> None:
        cause = f"A heartbeat failed ({error}). Check the agent and its log."
        if error.is_temporary:
            self._problem = None  # A failed call is logged again every minute.
            self._warn(str(error))
            if held := self._held:
                held._suspect(cause)
            time.sleep(RETRY_SECONDS)
            return
        if self._path and error.status == 404:
            self._warn(str(error))
        else:
            self._rejection = error
        self.end(cause)

    def _register(self) -> Reply:
        if "job" in self._request:
            reply = self._http.call("/workers", self._request)
        else:
            request = self._request | {"announce": True}
            reply = self._http.call("/candidacies", request, headers=self._headers)
        self._path = "/candidacies/" + reply.body["id"]
        if self._ended:  # The owner left before the id was known.
            self.leave()
        return reply

    def _accept(self, reply: Reply) -> None:
        body = reply.body
        if body["reason"] == "rejected":
            raise AgentError(400, body["problem"])
        self._warn(body["problem"])
        with self._changed:
            if body["state"] == "lost" or (self._held and self._held.token != body["token"]):
                self.end(_LOSS_CAUSES.get(body["reason"]))
            if not self._is_open():
                return
            # A reply can still carry a token whose end was confirmed.
            if (body["token"] or 0) > self._token:
                self._token = body["token"]
                self._held = Run(reply) if "job" in self._request else Leadership(reply)
                self._changed.notify_all()
            if self._held:
                self._held._renew(reply)

    def _warn(self, problem: str | None) -> None:
        if problem and problem != self._problem and self._is_open() and self._http.is_news(problem):
            log(logging.WARNING, "%s", problem)
        self._problem = problem


def failure(leadership: Leadership, error: BaseException) -> Json:
    """Work that was asked to stop is interrupted, and has not failed."""
    return {} if leadership.should_stop() else {"error": describe(error, is_stored=True)}


# _fakes.py
# Stand-ins for the tests of an application.

class FakeLeadership(Leadership):
    """A leadership for your tests. It needs no agent and never waits.

    `should_stop` is false `stop_after` times. `fenced` counts the calls of `fence` and
    `transaction`. The fence executes nothing unless `bypass` is set: then it lets the transaction
    write to protected tables. `transaction` commits or rolls back an ordinary transaction, without
    XA. It joins that of a Django TestCase, or of the connection to which a session is bound.
    """

    def __init__(self, *, token: int = 1, stop_after: float = math.inf, bypass: bool = False):
        Leadership.__init__(self, Reply({"token": token, "grant": f"{token:032x}"}, 0, 0))
        self.fenced = 0
        self._checks_left = stop_after
        self._bypass = bypass

    def stop(self) -> None:
        """Asks the work to stop, as a hand-over does. The lease stays valid."""
        self._request_stop()

    def lose(self) -> None:
        """Ends the lease."""
        self._lose()

    def remaining(self) -> float:
        return 0 if self._lost else 60

    def should_stop(self, wait: float = 0) -> bool:
        self._checks_left -= 1
        return self._checks_left < 0 or self._stop.is_set()

    async def ashould_stop(self, wait: float = 0) -> bool:
        return await super().ashould_stop()

    def _dialect(self, name: str | None) -> None:
        self._require_valid()

    def _statements(self, kind: str, name: str | None) -> Iterator[str]:
        self._require_valid()
        self.fenced += 1
        return iter(["SET LOCAL incumbent.bypass = on"] if self._bypass else [])


class FakeRun(FakeLeadership, Run):
    """A run for your tests. `completed` is set by `complete`, which requires an earlier `fence`."""

    def __init__(
        self,
        job: str = "job",
        *,
        scheduled_for: datetime = datetime(2000, 1, 1, tzinfo=timezone.utc),
        attempt: int = 1,
        token: int = 1,
        stop_after: float = math.inf,
        bypass: bool = False,
    ) -> None:
        super().__init__(token=token, stop_after=stop_after, bypass=bypass)
        self.job = job
        self.scheduled_for = scheduled_for.astimezone(timezone.utc)
        self.attempt = attempt
        self.idempotency_key = f"{job}@{self.scheduled_for:%Y-%m-%dT%H:%M:%SZ}"
        self.manual = False
        self.completed = False

    def _completion(self) -> Iterator[str]:
        self._require_valid()
        if not self.fenced:
            raise RuntimeError("The transaction is not fenced. Call fence before complete.")
        self.completed = True
        return iter([])


# _supervisor.py
# Runs the registered functions, restarts them after errors, and stops them.

_MIN_BACKOFF_SECONDS = 1.0
_MAX_BACKOFF_SECONDS = 60.0
_EXIT_SECONDS = 10.0
_MAX_HUNG_ATTEMPTS = 3
_SAW_STOP = {"Incumbent-Saw-Stop": "true"}
_CURRENT: ContextVar[Supervisor | None] = ContextVar("incumbent", default=None)


@dataclass(frozen=True)
class Task:
    label: str
    request: Json
    work: Callable[[Any], object]
    cancel_after: float

    @property
    def is_job(self) -> bool:
        return "job" in self.request


class Supervisor:
    """Keeps each task campaigning on its own thread, from one start to one stop, in one process."""

    def __init__(
        self,
        http: Http,
        tasks: list[Task],
        loop: asyncio.AbstractEventLoop | None,
        *,
        ends_on_rejection: bool,
        shutdown_timeout: float | None,
    ) -> None:
        self.pid = os.getpid()
        self.rejection: AgentError | None = None
        self._http = http
        self._tasks = list(tasks)
        self._loop = loop
        self._owns_loop = loop is None
        self._awaits = any(inspect.iscoroutinefunction(task.work) for task in tasks)
        self._ends_on_rejection = ends_on_rejection
        self._shutdown_timeout = shutdown_timeout
        self._deadline = math.inf  # When the shutdown timeout ends.
        self._has_waited_at_exit = False
        self._changed = threading.Condition()  # Reentrant, for signal handlers.
        self._stopping = False
        self._threads: list[Task] = []  # The task of each.
        self._candidacies: dict[str, Candidacy] = {}
        self._left_behind: set[Candidacy] = set()
        self._returned_early: set[str] = set()

    def start(self) -> None:
        at_exit(self._stop_at_exit)
        log_queue().start()
        with self._changed:
            try:
                for task in self._tasks:
                    self._spawn(task)
            except RuntimeError:  # No thread has campaigned yet, so the caller can start again.
                self.request_stop()
                raise

    def add(self, task: Task) -> None:
        """Starts a task that was registered after the start."""
        with self._changed:
            self._awaits |= inspect.iscoroutinefunction(task.work)
            self._spawn(task)

    def _spawn(self, task: Task) -> None:
        threading.Thread(target=self._main, args=[task], name=task.label, daemon=True).start()
        self._threads.append(task)  # The thread cannot end first, because the lock is held.

    def _replace(self, task: Task, hung: Candidacy) -> None:
        """Leaves a hung attempt behind, and takes the runs on the thread that sent its heartbeats.

        A new thread might not be available.
        """
        with self._changed:
            if self._candidacies.get(task.label) is not hung:
                return
            del self._candidacies[task.label]
            self._left_behind.add(hung)
            self._changed.notify_all()
            count = self._threads.count(task)
            log(
                logging.ERROR,
                "an attempt of the %s does not stop, and is left behind (%d of %d). "
                "At that limit, this process takes no runs until one has returned.",
                *(task.label, count, _MAX_HUNG_ATTEMPTS),
            )
            if count >= _MAX_HUNG_ATTEMPTS or not self.is_running():
                return
            self._threads.append(task)
        threading.current_thread().name = task.label
        self._main(task)

    def is_running(self) -> bool:
        return self.pid == os.getpid() and not self._stopping

    def request_stop(self) -> None:
        if self.is_running():
            with self._changed:
                self._stopping = True
                if self._shutdown_timeout is not None:
                    self._deadline = time.monotonic() + self._shutdown_timeout
                for candidacy in self._candidacies.values():
                    candidacy.cancel()
                self._changed.notify_all()

    def join(self, timeout: float | None, each_second: Callable[[], None] = lambda: None) -> bool:
        if self.pid != os.getpid():
            return True
        if timeout == 0 or _CURRENT.get() is self:
            return self._has_ended()
        on_loop = self._loop is not None and self._loop is running_loop()
        end = math.inf if timeout is None else time.monotonic() + timeout
        with self._changed:
            while (left := self._seconds_to_wait(end)) > 0 and not (on_loop and self._awaits):
                # A signal handler on this thread can set the deadline before the wait begins.
                self._changed.wait(min(left, 1))
                each_second()
        if not self._has_ended() and on_loop and self._awaits:
            raise RuntimeError("stop would block the work's event loop. Use `await agent.astop()`.")
        log_queue().flush(end - time.monotonic())
        return self._has_ended()

    async def ajoin(self, timeout: float | None) -> bool:
        end = math.inf if timeout is None else time.monotonic() + timeout
        try:
            return await asyncio.to_thread(self.join, timeout)
        except RuntimeError:  # No thread is available.
            while _CURRENT.get() is not self and (left := self._seconds_to_wait(end)) > 0:
                await asyncio.sleep(min(left, RETRY_SECONDS))
            return self._has_ended()

    def _seconds_to_wait(self, end: float) -> float:
        with self._changed:
            if all(task.is_job for task in self._threads):
                end = min(end, self._deadline + HUNG_SECONDS)
            return 0 if self._has_ended() else end - time.monotonic()

    def _has_ended(self) -> bool:
        """An attempt that was left behind has nothing to release, and may never return."""
        with self._changed:
            return len(self._threads) <= (len(self._left_behind) if self._stopping else 0)

    def _stop_at_exit(self) -> None:
        if self._has_waited_at_exit:
            return
        self._has_waited_at_exit = True
        self.request_stop()
        if not self.join(max(_EXIT_SECONDS, (self._shutdown_timeout or 0) + HUNG_SECONDS)):
            log(logging.WARNING, "work is still running, so its successor waits for the lease")
            log_queue().flush()

    def _main(self, task: Task) -> None:
        _CURRENT.set(self)
        backoff = _MIN_BACKOFF_SECONDS
        try:
            while True:
                began = time.monotonic()
                try:
                    if not (candidacy := self._register(task)):
                        return
                    has_failed, led_seconds = self._campaign(task, candidacy)
                except Exception as error:  # noqa: BLE001 - nothing would restart this thread
                    log(
                        logging.ERROR,
                        "the %s cannot run (%s), and is retried. "
                        "Check this process's limits on threads, files and memory.",
                        *(task.label, describe(error)),
                    )
                    has_failed, led_seconds = True, 0
                healthy_seconds = time.monotonic() - began if task.is_job else led_seconds
                if healthy_seconds >= _MAX_BACKOFF_SECONDS:
                    backoff = _MIN_BACKOFF_SECONDS
                self._pause(backoff if has_failed else RETRY_SECONDS)
                if has_failed:
                    backoff = min(2 * backoff, _MAX_BACKOFF_SECONDS)
        finally:
            if self.pid == os.getpid():
                with self._changed:
                    self._threads.remove(task)
                    if not self._threads and self._owns_loop and self._loop:
                        self._loop.call_soon_threadsafe(self._loop.stop)
                    self._changed.notify_all()

    def _pause(self, seconds: float) -> None:
        if self.is_running():
            with self._changed:
                self._changed.wait_for(lambda: self._stopping, seconds)

    def _register(self, task: Task) -> Candidacy | None:
        """Returns None after the stop, or if another thread has taken over the task."""
        if self.is_running():  # First, because a child can inherit a held lock.
            with self._changed:
                if self.is_running() and task.label not in self._candidacies:
                    on_hung = partial(self._replace, task) if task.is_job else None
                    self._candidacies[task.label] = Candidacy(self._http, task.request, on_hung)
                    return self._candidacies[task.label]
        return None

    def _campaign(self, task: Task, candidacy: Candidacy) -> tuple[bool, float]:
        """Runs one candidacy. Returns whether to back off, and for how long a service has led."""
        try:
            while leadership := candidacy.await_grant():
                began = time.monotonic()
                self._close_stale_connections()
                if not leadership.should_stop():
                    ended = self._start_threads(task, candidacy, leadership)
                    candidacy.outcome = {}
                    candidacy.outcome = self._work(task, candidacy, leadership, ended)
                candidacy.log_lost_lease(task.label, leadership)
                if not isinstance(leadership, Run):
                    return not leadership.should_stop(), time.monotonic() - began
                if not candidacy.confirm(leadership):
                    break
                self._close_stale_connections()
            return False, 0
        except AgentError as error:
            log(logging.ERROR, "the %s was rejected: %s", task.label, error)
            if self._ends_on_rejection:
                self.rejection = error
                self.request_stop()
            return True, 0
        finally:
            if self.pid == os.getpid():
                with self._changed:
                    self._left_behind.discard(candidacy)
                    if self._candidacies.get(task.label) is candidacy:
                        del self._candidacies[task.label]
            candidacy.leave()
            self._close_stale_connections()

    def _close_stale_connections(self) -> None:
        """After the work, this follows the report, so that a dead connection cannot delay that."""
        if self.pid == os.getpid():  # A forked child would close its parent's connections.
            close_stale_connections()
            close_broken_shared_connections()

    def _start_threads(
        self, task: Task, candidacy: Candidacy, leadership: Leadership
    ) -> threading.Event:
        """Returns the event for the work's end. If it raises, a run is declined, and not failed."""
        ended = threading.Event()
        try:
            if inspect.iscoroutinefunction(task.work):
                self._require_loop()
            threading.Thread(
                target=self._watch, args=[task, candidacy, leadership, ended], daemon=True
            ).start()
        except Exception as error:
            if not task.is_job:
                candidacy.outcome = failure(leadership, error)
            raise
        return ended

    def _work(
        self, task: Task, candidacy: Candidacy, leadership: Leadership, ended: threading.Event
    ) -> Json:
        try:
            if inspect.isawaitable(result := task.work(leadership)):
                self._await(task, candidacy, leadership, result)
            elif inspect.isgenerator(result) or inspect.isasyncgen(result):
                raise TypeError("The function returned a generator, which has not run.")
            if not isinstance(leadership, Run):
                self._warn_of_early_return(task, leadership)
                return {}
            if leadership._lacks_completion:
                leadership.raise_if_stopping()
                raise RuntimeError(
                    "The transactional job returned without a successful call of `complete`. "
                    "A retry repeats whatever it has committed."
                )
            # It may have left work undone. If it has called `complete`, its commit decides.
            is_interrupted = leadership._stop_seen and not leadership._is_transactional
            if is_interrupted:
                candidacy.outcome_headers = _SAW_STOP
            return {} if is_interrupted else {"returned": True}
        except BaseException as error:  # noqa: BLE001 - sys.exit() would end only this thread
            is_cancelled = isinstance(error, TaskCancelledError)
            if isinstance(leadership, Run) and leadership._stop_seen and not is_cancelled:
                candidacy.outcome_headers = _SAW_STOP
            outcome = failure(leadership, error)
            if outcome:
                log(logging.ERROR, "the %s failed", task.label, exc_info=True)
            elif not isinstance(error, StoppedError):  # Drivers have errors of their own for this.
                message = "the %s was asked to stop, and ended with an error"
                log(logging.WARNING, message, task.label, exc_info=True)
            return outcome
        finally:
            ended.set()

    def _warn_of_early_return(self, task: Task, leadership: Leadership) -> None:
        if not leadership.should_stop() and task.label not in self._returned_early:
            self._returned_early.add(task.label)
            log(
                logging.WARNING,
                "the %s returned without being asked to stop, which ends its leadership. Anything "
                "that it left running will run on several replicas. Wait for should_stop or "
                "ashould_stop, and stop what you started before you return.",
                task.label,
            )

    def _watch(
        self, task: Task, candidacy: Candidacy, leadership: Leadership, ended: threading.Event
    ) -> None:
        """Follows work that was asked to stop, and gives up an attempt at the shutdown timeout."""
        leadership._stops(math.inf)
        warn_at = time.monotonic() + HUNG_SECONDS
        while not ended.is_set() and self.pid == os.getpid():
            candidacy.log_lost_lease(task.label, leadership)
            now, is_valid = time.monotonic(), leadership.remaining() > 0
            if is_valid and task.is_job and now >= self._deadline:
                log(
                    logging.WARNING,
                    "the %s did not end within the shutdown timeout, and is given up. "
                    "Raise shutdown_timeout, or call raise_if_stopping between its steps.",
                    task.label,
                )
                candidacy.end()
            elif now >= warn_at and not (is_valid and self._may_finish(leadership)):
                log(logging.WARNING, "the %s was asked to stop, and is still running", task.label)
                warn_at = math.inf
            elif not is_valid and warn_at == math.inf:
                return
            ended.wait(RETRY_SECONDS)

    def _may_finish(self, leadership: Leadership) -> bool:
        """Whether this is an attempt that only a shutdown with a timeout has asked to stop."""
        return (
            self._deadline < math.inf
            and isinstance(leadership, Run)
            and leadership._reply.body.get("reason") in (None, "shutdown")
        )

    def _require_loop(self) -> asyncio.AbstractEventLoop:
        with self._changed:
            self._loop = self._loop or start_loop()
            self._awaits = True
            self._changed.notify_all()
            return self._loop

    def _await(
        self, task: Task, candidacy: Candidacy, leadership: Leadership, work: Awaitable[object]
    ) -> None:
        loop = self._require_loop()
        if not loop.is_closed():
            done = threading.Event()
            with fresh_async_connections(loop):
                may_finish = partial(self._may_finish, leadership)
                probe = LoopProbe(loop, task.label)
                probe.find_stall()  # Before the work, which may block at once.
                call = drive(work, leadership, task.cancel_after, may_finish)
                future = asyncio.run_coroutine_threadsafe(call, loop)
                future.add_done_callback(lambda _: done.set())
                while not done.wait(RETRY_SECONDS) and not loop.is_closed():
                    candidacy.stall = probe.find_stall()
                candidacy.stall = ""
            if future.done():
                if error := future.result():
                    raise error
                return
        self.request_stop()
        raise RuntimeError("The event loop is closed. Call `await agent.astop()` before it ends.")


# _agent.py
# The entry point of the API.

_MAX_SHUTDOWN_SECONDS = 86_400
_REGISTRATION_SECONDS = 5.0
_NOTHING_REGISTERED = "No service or job is registered. Import their modules first."

_AgentT = TypeVar("_AgentT", bound="Agent")
_Service = TypeVar("_Service", bound="Callable[[Leadership], object]")
_Job = TypeVar("_Job", bound="Callable[[Run], object]")


class Agent:
    """The agent at `url`, and the services and jobs that this process runs through it.

    `url` defaults to $INCUMBENT_AGENT, or else http://127.0.0.1:7460. `token` is the content of
    the agent's --token-file, by default $INCUMBENT_AGENT_TOKEN, or else on loopback the token in
    ~/.incumbent/agent-PORT.token. An `async def` function is cancelled `cancel_after` seconds after
    it was asked to stop, or when its lease ends.

    `shutdown_timeout` is how many seconds running attempts may take to finish after SIGTERM, `stop`
    or the interpreter's exit, from 0 to a day. `should_stop` is true meanwhile. An attempt that
    still runs then loses its lease, and is awaited for 5 more seconds. Without it, as for services,
    `run` and `stop` wait indefinitely, the exit waits 10 s, and `cancel_after` applies.

    Django's broken and expired connections are closed before and after each service or job, as
    around a request, also those of `sync_to_async`. That never happens in `lead` or in `atomic`.
    """

    def __init__(
        self,
        url: str | None = None,
        token: str = "",
        *,
        cancel_after: float = 5,
        shutdown_timeout: float | None = None,
    ) -> None:
        if shutdown_timeout is not None and not (
            isinstance(shutdown_timeout, int | float)
            and 0 <= shutdown_timeout <= _MAX_SHUTDOWN_SECONDS
        ):
            raise ValueError(
                f"shutdown_timeout is {shutdown_timeout!r}. "
                f"Use a number of seconds from 0 to {_MAX_SHUTDOWN_SECONDS}."
            )
        self._http = Http(
            url or os.environ.get("INCUMBENT_AGENT") or "http://127.0.0.1:7460",
            token or os.environ.get("INCUMBENT_AGENT_TOKEN", ""),
        )
        self._cancel_after = cancel_after
        self._shutdown_timeout = shutdown_timeout
        self._is_entered = False
        self._tasks: list[Task] = []
        self._supervisor: Supervisor | None = None

    def service(
        self,
        election: str,
        *,
        name: str | None = None,
        metadata: str = "",
        priority: int = 0,
        prefer_after: float | None = None,
        prefer_interval: float | None = None,
        fences: list[str] | None = None,
        all_effects_fenced: bool = False,
    ) -> Callable[[_Service], _Service]:
        """Registers a function that runs whenever this process leads the election.

        Returning ends the leadership, so wait for `should_stop`, and leave nothing running. If it
        raises, the error is reported. Either way, the process campaigns again after a backoff.

        The backoff grows from 1 s to 1 min. If the work was asked to stop, its error is at most a
        warning. If it still runs 5 s after that request, a warning is logged, and it keeps the
        leadership until it returns. While the agent is down, the library logs that every minute,
        and retries. It registers again with an agent that has restarted.

        A thread sends the heartbeats, so a function or an event loop that hangs keeps leading.
        After a minute, a hung loop is logged as an error, and the agent reports it as a problem.

        With `prefer_after`, it takes over from a leader of lower priority once it has campaigned
        for that many seconds, and has seen that leader for `prefer_interval` (by default 300).
        """
        campaign = _campaign(election, name, metadata, priority, fences, all_effects_fenced)
        campaign.update(_preference(prefer_after, prefer_interval))
        return self._decorator(f"service {election}", campaign)

    def job(
        self,
        job: str,
        *,
        cron: str | None = None,
        zone: str | None = None,
        adjust_for_dst: bool = False,
        transactional: bool = False,
        all_effects_fenced: bool = False,
        database: str | None = None,
        catch_up: int | None = None,
        max_attempts: int | None = None,
        backoff: float | None = None,
        timeout: float | None = None,
        skip_after: float | None = None,
        on_unknown_outcome: Literal["run-again", "skip", "run-again-if-safe"] | None = None,
        name: str | None = None,
    ) -> Callable[[_Job], _Job]:
        """Registers a function that one process runs for each scheduled time.

        Durations are in seconds. Returning means success, unless `should_stop` has been true: the
        run is then repeated. A transactional job succeeds only by committing after `Run.complete`.
        Any other job is repeated after an error, a crash or a lost lease only if it sets
        `max_attempts` or `backoff`; `on_unknown_outcome="run-again"` covers the last two.
        `adjust_for_dst` has no effect, because every job is adjusted.
        """
        definition: Json = {
            "job": job,
            "cron": cron,
            "zone": zone,
            "adjustForDst": adjust_for_dst,
            "transactional": transactional,
            "allEffectsFenced": all_effects_fenced,
            "database": database,
            "catchUp": catch_up,
            "maxAttempts": max_attempts,
            "onUnknownOutcome": on_unknown_outcome,
            "name": name,
        }
        for key, seconds in ("backoff", backoff), ("timeout", timeout), ("skipAfter", skip_after):
            definition[key + "Millis"] = None if seconds is None else round(seconds * 1000)
        return self._decorator(f"job {job}", definition)

    def run(self) -> None:
        """Runs the services and jobs until SIGTERM, SIGINT or `stop`, and waits for their end.

        Raises AgentError if the agent rejects one. While it waits, another signal is ignored for
        a second, and has its usual effect after that. Call it under `if __name__ == "__main__":`,
        because `multiprocessing` imports the script again.
        """
        if is_reimporting_main():
            raise RuntimeError(MISSING_MAIN_GUARD)
        supervisor = self._supervise(None, ends_on_rejection=True)
        with stop_on_signal(supervisor.request_stop) as restore_handlers_if_due:
            supervisor.start()
            supervisor.join(None, restore_handlers_if_due)
        if supervisor.rejection:
            raise supervisor.rejection

    def start(self) -> None:
        """Runs the services and jobs in the background, until `stop` or the interpreter's exit.

        `async def` functions use the caller's event loop, if there is one. Rejections are logged
        and retried. A forked child runs nothing until it calls `start` itself. Raises RuntimeError
        under uWSGI without threads.
        """
        if is_reimporting_main():
            # Not an exception: this call does not block, so the child can still do its own work.
            LOG.error("incumbent: %s", MISSING_MAIN_GUARD)
        elif not (self._supervisor and self._supervisor.is_running()):
            check_uwsgi()
            self._supervise(running_loop(), ends_on_rejection=False).start()

    def stop(self, timeout: float | None = None) -> bool:
        """Asks all work to stop, and returns whether it has ended within `timeout` seconds.

        Work that is still running keeps its leadership, a job's until the shutdown timeout. It does
        not wait for attempts that were left behind, or if the work itself calls it.
        """
        if not (supervisor := self._supervisor):
            return True
        supervisor.request_stop()
        return supervisor.join(timeout)

    async def astop(self, timeout: float | None = None) -> bool:
        """Like `stop`, without blocking the event loop."""
        return not self._supervisor or self.stop(0) or await self._supervisor.ajoin(timeout)

    async def __aenter__(self: _AgentT) -> _AgentT:  # noqa: PYI019 - Self needs Python 3.11
        """Starts the agent. A function that is registered inside the block starts immediately."""
        self._is_entered = True
        try:
            self.start()
        except BaseException:
            self._is_entered = False
            raise
        asyncio.get_running_loop().call_later(_REGISTRATION_SECONDS, self._warn_if_empty)
        return self

    async def __aexit__(self, *_: object) -> None:
        self._is_entered = False
        await self.astop()

    @contextmanager
    def lead(
        self,
        election: str,
        *,
        name: str | None = None,
        metadata: str = "",
        priority: int = 0,
        prefer_after: float | None = None,
        prefer_interval: float | None = None,
        fences: list[str] | None = None,
        all_effects_fenced: bool = False,
        as_lock: bool = False,
    ) -> Iterator[Leadership]:
        """Waits to be elected, once. Leaving the block confirms that all work has stopped.

        Outages are logged and retried. Raises AgentError if the campaign is rejected.

        If the block ends normally, and was not asked to stop, the work is finished, and monitoring
        expects no leader. So use `service` for a service. With `as_lock`, monitoring expects no
        standby, and no leader after a failure either.
        """
        campaign = _campaign(election, name, metadata, priority, fences, all_effects_fenced)
        campaign.update(_preference(prefer_after, prefer_interval))
        if is_reimporting_main():
            LOG.warning("incumbent: %s", MISSING_MAIN_GUARD)
        while True:
            candidacy = Candidacy(self._http, campaign, as_lock=as_lock)
            try:
                if (leadership := candidacy.await_grant()) and not leadership.should_stop():
                    try:
                        yield leadership
                        if not leadership.should_stop():
                            candidacy.outcome = {"returned": True, "token": leadership.token}
                    except Exception as error:
                        candidacy.outcome = failure(leadership, error)
                        raise
                    finally:
                        candidacy.log_lost_lease(f"leader of {election}", leadership)
                    return
            finally:
                candidacy.leave()
                log_queue().flush()
            time.sleep(RETRY_SECONDS)

    def leader(self, election: str, while_token: int | None = None) -> dict[str, Any] | None:
        """The leader, if any. Waits up to 10 s while its token is `while_token` (0: none)."""
        query = "" if while_token is None else f"?while={while_token}&waitMillis=10000"
        reply = self._http.call("/elections/" + urllib.parse.quote(election, safe="") + query)
        leader: Json | None = reply.body["leader"]
        return leader

    def ping(self, timeout: float = 5) -> None:
        """Raises AgentError unless the agent answers within `timeout` seconds. Use it in a probe.

        It checks neither the token nor the coordinator. It blocks, so an event loop needs a thread.
        """
        self._http.call(HEALTH_PATH, timeout=timeout)

    def _decorator(self, label: str, request: Json) -> Callable[[Any], Any]:
        json.dumps(request)  # Raises TypeError here instead of in the background.

        def register(work: Callable[[Any], object]) -> object:
            running = (
                self._supervisor if self._supervisor and self._supervisor.is_running() else None
            )
            if running and not self._is_entered:
                raise RuntimeError(f"The agent has started. Register the {label} before that.")
            if inspect.isgeneratorfunction(work) or inspect.isasyncgenfunction(work):
                raise TypeError(f"The {label} is a generator, so it would not run. Remove `yield`.")
            if any(task.label == label for task in self._tasks):
                raise ValueError(f"The {label} is already registered. Use another name.")
            task = Task(label, request, work, self._cancel_after)
            if running:
                running.add(task)
            self._tasks.append(task)
            return work

        return register

    def _warn_if_empty(self) -> None:
        if self._is_entered and not self._tasks:
            LOG.warning("incumbent: %s", _NOTHING_REGISTERED)

    def _supervise(
        self, loop: asyncio.AbstractEventLoop | None, ends_on_rejection: bool
    ) -> Supervisor:
        if self._supervisor and self._supervisor.is_running():
            raise RuntimeError("The agent has already started. Call either start or run.")
        if not self._tasks and not self._is_entered:
            raise RuntimeError(_NOTHING_REGISTERED)
        self._supervisor = Supervisor(
            self._http,
            self._tasks,
            loop,
            ends_on_rejection=ends_on_rejection,
            shutdown_timeout=self._shutdown_timeout,
        )
        return self._supervisor


def _campaign(
    election: str,
    name: str | None,
    metadata: str,
    priority: int,
    fences: list[str] | None,
    all_effects_fenced: bool,
) -> Json:
    campaign = {
        "election": election,
        "name": name,
        "metadata": metadata,
        "priority": priority,
        "fences": fences,
        "allEffectsFenced": all_effects_fenced,
    }
    json.dumps(campaign)  # Raises TypeError here instead of in the background.
    return campaign


def _preference(after: float | None, interval: float | None) -> Json:
    """The fields that are set, in milliseconds."""
    fields = {"preferAfterMillis": after, "preferIntervalMillis": interval}
    return {key: round(seconds * 1000) for key, seconds in fields.items() if seconds is not None}


# __init__.py
# Leader election with fencing tokens, and scheduled jobs, through `incumbent agent`.
#
# It needs only Python 3.10 or later. See docs/guides/other-languages.md.

__version__ = "0.14.0"
__all__ = ["Agent", "AgentError", "FakeLeadership", "FakeRun", "Leadership", "Run", "StoppedError"]

# Pickles, tracebacks and recorded errors name these types without their private modules.
for _name in __all__:
    globals()[_name].__module__ = __name__
