"""Logs on a thread of its own, because the application's handlers can block or raise.

Heartbeats, supervisors and releases log here. A call from the application can use `LOG` directly.
"""

from __future__ import annotations

import logging
import os
import sys
import threading
import time
from collections import deque
from contextlib import suppress
from contextvars import Context, copy_context

from ._common import LOG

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
