"""What a service or a job receives: its grant, its lease and its fence."""

from __future__ import annotations

import asyncio
import os
import threading
import time
from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime, timezone

from ._common import Json
from ._errors import StoppedError
from ._http import Reply
from ._sql import Connection, Executor, aexecute, execute
from ._transaction import XA_DIALECTS, Transaction, find_connection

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
