"""Stand-ins for the tests of an application."""

from __future__ import annotations

import math
from collections.abc import Iterator
from datetime import datetime, timezone

from ._http import Reply
from ._leadership import Leadership, Run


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
