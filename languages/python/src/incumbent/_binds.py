"""Keeps a fenced SQLAlchemy session from writing through a connection that is not fenced.

The fence is plain SQL, so a session sends it to its default bind, whichever one its entities use.
"""

from __future__ import annotations

import sys
import threading
import weakref
from collections.abc import Callable
from functools import partial
from typing import Any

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
