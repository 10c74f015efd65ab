"""Replaces Django's stale database connections, which Django does only between requests.

Nothing here imports Django or raises an error, so it never changes the outcome of the work.
"""

from __future__ import annotations

import asyncio
import logging
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from ._log import log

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
