"""Leader election with fencing tokens, and scheduled jobs, through `incumbent agent`.

This file needs only Python 3.10 or later, so you can copy it instead of installing the package.
See docs/guides/other-languages.md.
"""

from __future__ import annotations

import asyncio
import atexit
import inspect
import json
import logging
import math
import os
import signal
import threading
import time
import urllib.error
import urllib.parse
import urllib.request
import uuid
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from dataclasses import dataclass
from datetime import datetime, timezone
from functools import partial
from http.client import HTTPException
from typing import Any, Literal, Protocol, TypeVar

__version__ = "0.6.0"
__all__ = ["Agent", "AgentError", "FakeLeadership", "FakeRun", "Leadership", "Run", "StoppedError"]

_LOG = logging.getLogger("incumbent")
_OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))
_RETRY_SECONDS = 0.25
_MIN_BACKOFF_SECONDS = 1.0
_MAX_BACKOFF_SECONDS = 60.0
_EXIT_SECONDS = 10.0
_HUNG_SECONDS = 5.0
_MAX_HUNG_ATTEMPTS = 3
_CURRENT: ContextVar[_Supervisor | None] = ContextVar("incumbent", default=None)

_Json = dict[str, Any]
_Service = TypeVar("_Service", bound="Callable[[Leadership], object]")
_Job = TypeVar("_Job", bound="Callable[[Run], object]")


class AgentError(Exception):
    """A failed call. `status` is the HTTP status, or 0 if there was no reply."""

    def __init__(self, status: int, message: str) -> None:
        super().__init__(message)
        self.status = status
        self.is_temporary = status in (0, 429) or status >= 500


class StoppedError(Exception):
    """The work must not continue. Let it propagate, so that your transaction rolls back."""


class _Cursor(Protocol):
    def execute(self, statement: Any, /) -> Any: ...


_Executor = _Cursor | Callable[[str], Any]


class Agent:
    """The agent at `url`, and the services and jobs that this process runs through it.

    `url` defaults to $INCUMBENT_AGENT, or else http://127.0.0.1:7460. `token` is the content of
    the agent's --token-file, by default $INCUMBENT_AGENT_TOKEN. An `async def` function is
    cancelled `cancel_after` seconds after it was asked to stop, or when its lease ends.
    """

    def __init__(self, url: str | None = None, token: str = "", *, cancel_after: float = 5) -> None:
        self._http = _Http(
            url or os.environ.get("INCUMBENT_AGENT") or "http://127.0.0.1:7460",
            token or os.environ.get("INCUMBENT_AGENT_TOKEN", ""),
        )
        self._cancel_after = cancel_after
        self._tasks: list[_Task] = []
        self._supervisor: _Supervisor | None = None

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

        If it raises, the error is reported, and the process campaigns again after a backoff.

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
        on_unknown_outcome: Literal["run-again", "skip"] | None = None,
        name: str | None = None,
    ) -> Callable[[_Job], _Job]:
        """Registers a function that one process runs for each scheduled time.

        Durations are in seconds. Returning means success, so raise if you stop early. A
        transactional job succeeds only by committing after `Run.complete`.
        """
        definition: _Json = {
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

        Raises AgentError if the agent rejects one. A second signal has its usual effect.
        """
        supervisor = self._supervise(None, ends_on_rejection=True)
        with _stop_on_signal(supervisor):
            supervisor.start()
            supervisor.join(None)
        if supervisor.rejection:
            raise supervisor.rejection

    def start(self) -> None:
        """Runs the services and jobs in the background, until `stop` or the interpreter's exit.

        `async def` functions use the caller's event loop, if there is one. Rejections are logged
        and retried. A forked child runs nothing until it calls `start` itself.
        """
        if not (self._supervisor and self._supervisor.is_running()):
            self._supervise(_running_loop(), ends_on_rejection=False).start()

    def stop(self, timeout: float | None = None) -> bool:
        """Asks all work to stop, and returns whether it has ended within `timeout` seconds.

        Work that is still running keeps its leadership. It does not wait for attempts that were
        left behind, or if the work itself calls it.
        """
        if not (supervisor := self._supervisor):
            return True
        supervisor.request_stop()
        return supervisor.join(timeout)

    async def astop(self, timeout: float | None = None) -> bool:
        """Like `stop`, without blocking the event loop."""
        return self.stop(0) or await asyncio.to_thread(self.stop, timeout)

    async def __aenter__(self) -> None:
        self.start()

    async def __aexit__(self, *_: object) -> None:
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
    ) -> Iterator[Leadership]:
        """Waits to be elected, once. Leaving the block confirms that all work has stopped.

        Outages are logged and retried. Raises AgentError if the campaign is rejected.
        """
        campaign = _campaign(election, name, metadata, priority, fences, all_effects_fenced)
        campaign.update(_preference(prefer_after, prefer_interval))
        while True:
            candidacy = _Candidacy(self._http, campaign)
            try:
                if (leadership := candidacy.await_grant()) and not leadership.should_stop():
                    try:
                        yield leadership
                    except Exception as error:
                        candidacy.outcome = _failure(leadership, error)
                        raise
                    return
            finally:
                candidacy.leave()
            time.sleep(_RETRY_SECONDS)

    def leader(self, election: str, while_token: int | None = None) -> dict[str, Any] | None:
        """The leader, if any. Waits up to 10 s while its token is `while_token` (0: none)."""
        query = "" if while_token is None else f"?while={while_token}&waitMillis=10000"
        reply = self._http.call("/elections/" + urllib.parse.quote(election, safe="") + query)
        leader: _Json | None = reply.body["leader"]
        return leader

    def _decorator(self, label: str, request: _Json) -> Callable[[Any], Any]:
        json.dumps(request)  # Raises TypeError here instead of in the background.

        def register(work: Callable[[Any], object]) -> object:
            if self._supervisor and self._supervisor.is_running():
                raise RuntimeError(f"The agent has started. Register the {label} before that.")
            if inspect.isgeneratorfunction(work) or inspect.isasyncgenfunction(work):
                raise TypeError(f"The {label} is a generator, so it would not run. Remove `yield`.")
            if any(task.label == label for task in self._tasks):
                raise ValueError(f"The {label} is already registered. Use another name.")
            self._tasks.append(_Task(label, request, work, self._cancel_after))
            return work

        return register

    def _supervise(
        self, loop: asyncio.AbstractEventLoop | None, ends_on_rejection: bool
    ) -> _Supervisor:
        if self._supervisor and self._supervisor.is_running():
            raise RuntimeError("The agent has already started. Call either start or run.")
        if not self._tasks:
            raise RuntimeError("No service or job is registered. Import their modules first.")
        self._supervisor = _Supervisor(self._http, self._tasks, loop, ends_on_rejection)
        return self._supervisor


class Leadership:
    """One grant. Call `fence` in each transaction, or pass `token` or `grant` with each write.

    Thread-safe. In a forked child it is never valid, but `token` and `grant` can be read.
    """

    def __init__(self, reply: _Reply) -> None:
        self.token: int = reply.body["token"]
        self.grant: str = reply.body["grant"]
        self._sql: _Json = reply.body.get("sql", {})
        self._reply = reply
        self._pid = os.getpid()
        self._lost = False
        self._lock = threading.RLock()
        self._stop = threading.Event()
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
                self._lose()
            return 0 if self._lost else left

    def should_stop(self, wait: float = 0) -> bool:
        """Whether the work must stop. Waits up to `wait` seconds for that."""
        end = time.monotonic() + wait
        while (left := self.remaining()) > 0 and not self._stop.is_set():
            if (pause := min(left, end - time.monotonic())) <= 0:
                return False
            self._stop.wait(pause)
        return True

    async def ashould_stop(self, wait: float = 0) -> bool:
        """Like `should_stop`, without blocking the event loop."""
        end, event, loop = time.monotonic() + wait, asyncio.Event(), asyncio.get_running_loop()
        self._waiters[event] = loop
        try:
            await asyncio.sleep(0)
            while not self.should_stop():
                if (pause := end - time.monotonic()) <= 0:
                    return False
                timer = loop.call_later(min(pause, self.remaining()), event.set)
                await event.wait()
                timer.cancel()
                event.clear()
            return True
        finally:
            del self._waiters[event]

    def raise_if_stopping(self) -> None:
        """Raises StoppedError if the work must stop."""
        if self.should_stop():
            raise StoppedError(f"The work under token {self.token} must stop.")

    def fence(self, cursor: _Executor, name: str | None = None) -> None:
        """Fences the open transaction, so that it cannot commit after a successor has started.

        `cursor` has an `execute` method, or is a function that executes a statement. `name`
        selects one of several fences. Raises StoppedError if the lease has ended, and the driver's
        error for a stale grant or in autocommit mode. The transaction can then only roll back.
        """
        _execute(cursor, self._statements("fence", name), self._abort(name))

    async def afence(self, cursor: _Executor, name: str | None = None) -> None:
        """Like `fence`, for an asynchronous driver."""
        await _aexecute(cursor, self._statements("fence", name), self._abort(name))

    def _find_sql(self, name: str | None) -> _Json:
        found = [sql for key, sql in self._sql.items() if name in (None, key)]
        return found[0] if len(found) == 1 else {}

    def _abort(self, name: str | None) -> Iterator[str]:
        return iter(self._find_sql(name).get("abort", []))

    def _statements(self, kind: str, name: str | None) -> Iterator[str]:
        self._require_valid()
        if not (sql := self._find_sql(name)):
            raise ValueError(
                f"The SQL fences of this leadership are {list(self._sql)}. "
                "Campaign with a PostgreSQL or MySQL fence, and name it if there are several."
            )
        if not sql[kind]:
            raise ValueError("The job is not transactional. Set transactional=True.")
        yield from sql[kind]
        self._require_valid()

    def _require_valid(self) -> None:
        if self._pid != os.getpid():
            raise StoppedError("The leadership belongs to the parent process. Write from there.")
        if self.remaining() == 0:
            raise StoppedError(f"The lease of token {self.token} has ended.")

    def _renew(self, reply: _Reply) -> None:
        with self._lock:
            if self.remaining() > 0:
                self._reply = reply
            if reply.body["state"] != "leading":
                self._request_stop()

    def _request_stop(self) -> None:
        self._stop.set()
        for event, loop in self._waiters.copy().items():
            with suppress(RuntimeError):  # The loop is closed.
                loop.call_soon_threadsafe(event.set)

    def _lose(self) -> None:
        self._lost = True
        self._request_stop()


class Run(Leadership):
    """One attempt of a job. All attempts of a run have the same `idempotency_key`."""

    def __init__(self, reply: _Reply) -> None:
        super().__init__(reply)
        run = reply.body["run"]
        self.job: str = run["job"]
        self.scheduled_for = datetime.fromtimestamp(run["scheduledForMillis"] / 1000, timezone.utc)
        self.attempt: int = run["attempt"]
        self.idempotency_key: str = run["idempotencyKey"]
        self.manual: bool = run["manual"]
        self._lacks_completion = bool(self._find_sql(None).get("complete"))

    def complete(self, cursor: _Executor) -> None:
        """Records a transactional job's success in the fenced transaction. Commit afterwards."""
        _execute(cursor, self._completion(), self._abort(None))

    async def acomplete(self, cursor: _Executor) -> None:
        """Like `complete`, for an asynchronous driver."""
        await _aexecute(cursor, self._completion(), self._abort(None))

    def _completion(self) -> Iterator[str]:
        if (reason := self._reply.body.get("reason")) in ("cancelled", "timeout"):
            raise StoppedError(f"The run {self.idempotency_key} cannot complete: {reason}.")
        yield from self._statements("complete", None)
        self._lacks_completion = False


class FakeLeadership(Leadership):
    """A leadership for your tests. It needs no agent and never waits.

    `should_stop` is false `stop_after` times. `fenced` counts the calls of `fence`, which executes
    nothing unless `bypass` is set: then it lets the transaction write to protected tables.
    """

    def __init__(self, *, token: int = 1, stop_after: float = math.inf, bypass: bool = False):
        Leadership.__init__(self, _Reply({"token": token, "grant": f"{token:032x}"}, 0, 0))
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


@dataclass(frozen=True)
class _Task:
    label: str
    request: _Json
    work: Callable[[Any], object]
    cancel_after: float


class _Supervisor:
    """Keeps each task campaigning on its own thread, from one start to one stop, in one process."""

    def __init__(
        self,
        http: _Http,
        tasks: list[_Task],
        loop: asyncio.AbstractEventLoop | None,
        ends_on_rejection: bool,
    ) -> None:
        self.pid = os.getpid()
        self.rejection: AgentError | None = None
        self._http = http
        self._tasks = list(tasks)
        self._loop = loop
        self._owns_loop = loop is None
        self._awaits = any(inspect.iscoroutinefunction(task.work) for task in tasks)
        self._ends_on_rejection = ends_on_rejection
        self._changed = threading.Condition()  # Reentrant, for signal handlers.
        self._stopping = False
        self._threads: list[str] = []  # The task's label of each.
        self._candidacies: dict[str, _Candidacy] = {}
        self._left_behind: set[_Candidacy] = set()

    def start(self) -> None:
        atexit.register(self._stop_at_exit)
        with self._changed:
            for task in self._tasks:
                self._spawn(task)

    def _spawn(self, task: _Task) -> None:
        self._threads.append(task.label)
        threading.Thread(target=self._main, args=[task], name=task.label, daemon=True).start()

    def _replace(self, task: _Task, hung: _Candidacy) -> None:
        """Leaves a hung attempt behind on its thread, and lets another thread take the runs."""
        with self._changed:
            if self._candidacies.get(task.label) is hung:
                del self._candidacies[task.label]
                self._left_behind.add(hung)
                self._changed.notify_all()
                count = self._threads.count(task.label)
                _LOG.error(
                    "incumbent: an attempt of the %s does not stop, and is left behind (%d of %d). "
                    "At that limit, this process takes no runs until one has returned.",
                    *(task.label, count, _MAX_HUNG_ATTEMPTS),
                )
                if count < _MAX_HUNG_ATTEMPTS and self.is_running():
                    self._spawn(task)

    def is_running(self) -> bool:
        return self.pid == os.getpid() and not self._stopping

    def request_stop(self) -> None:
        if self.is_running():
            with self._changed:
                self._stopping = True
                for candidacy in self._candidacies.values():
                    candidacy.cancel()
                self._changed.notify_all()

    def join(self, timeout: float | None) -> bool:
        if self.pid != os.getpid() or self._has_ended():
            return True
        if timeout == 0 or _CURRENT.get() is self:
            return False
        on_loop = self._loop is not None and self._loop is _running_loop()
        with self._changed:
            self._changed.wait_for(lambda: self._has_ended() or (on_loop and self._awaits), timeout)
        if not self._has_ended() and on_loop and self._awaits:
            raise RuntimeError("stop would block the work's event loop. Use `await agent.astop()`.")
        return self._has_ended()

    def _has_ended(self) -> bool:
        """An attempt that was left behind has nothing to release, and may never return."""
        with self._changed:
            return len(self._threads) <= (len(self._left_behind) if self._stopping else 0)

    def _stop_at_exit(self) -> None:
        self.request_stop()
        if not self.join(_EXIT_SECONDS):
            _LOG.warning("incumbent: work is still running, so its successor waits for the lease")

    def _main(self, task: _Task) -> None:
        _CURRENT.set(self)
        backoff = _MIN_BACKOFF_SECONDS
        try:
            while candidacy := self._register(task):
                has_failed, led_seconds = self._campaign(task, candidacy)
                if led_seconds >= _MAX_BACKOFF_SECONDS:
                    backoff = _MIN_BACKOFF_SECONDS
                self._pause(backoff if has_failed else _RETRY_SECONDS)
                if has_failed:
                    backoff = min(2 * backoff, _MAX_BACKOFF_SECONDS)
        finally:
            if self.pid == os.getpid():
                with self._changed:
                    self._threads.remove(task.label)
                    if not self._threads and self._owns_loop and self._loop:
                        self._loop.call_soon_threadsafe(self._loop.stop)
                    self._changed.notify_all()

    def _pause(self, seconds: float) -> None:
        if self.is_running():
            with self._changed:
                self._changed.wait_for(lambda: self._stopping, seconds)

    def _register(self, task: _Task) -> _Candidacy | None:
        """Returns None after the stop, or if another thread has taken over the task."""
        if self.is_running():  # First, because a child can inherit a held lock.
            with self._changed:
                if self.is_running() and task.label not in self._candidacies:
                    on_hung = partial(self._replace, task) if "job" in task.request else None
                    self._candidacies[task.label] = _Candidacy(self._http, task.request, on_hung)
                    return self._candidacies[task.label]
        return None

    def _campaign(self, task: _Task, candidacy: _Candidacy) -> tuple[bool, float]:
        """Runs one candidacy. Returns whether to back off, and for how long a service has led."""
        try:
            while leadership := candidacy.await_grant():
                began = time.monotonic()
                if not leadership.should_stop():
                    candidacy.outcome = {}
                    candidacy.outcome = self._work(task, leadership)
                if not isinstance(leadership, Run):
                    return not leadership.should_stop(), time.monotonic() - began
                if not candidacy.confirm(leadership):
                    break
            return False, 0
        except AgentError as error:
            _LOG.error("incumbent: the %s was rejected: %s", task.label, error)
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

    def _work(self, task: _Task, leadership: Leadership) -> _Json:
        ended = threading.Event()
        try:
            threading.Thread(
                target=self._watch, args=[task, leadership, ended], daemon=True
            ).start()
            if inspect.isawaitable(result := task.work(leadership)):
                self._await(result, leadership, task.cancel_after)
            elif inspect.isgenerator(result) or inspect.isasyncgen(result):
                raise TypeError("The function returned a generator, which has not run.")
            if not isinstance(leadership, Run):
                return {}
            if leadership._lacks_completion:
                leadership.raise_if_stopping()
                raise RuntimeError(
                    "The transactional job returned without a successful call of `complete`. "
                    "A retry repeats whatever it has committed."
                )
            return {"returned": True}
        except BaseException as error:  # noqa: BLE001 - sys.exit() would end only this thread
            outcome = _failure(leadership, error)
            if outcome or not isinstance(error, StoppedError):
                _LOG.exception("incumbent: the %s failed", task.label)
            return outcome
        finally:
            ended.set()

    def _watch(self, task: _Task, leadership: Leadership, ended: threading.Event) -> None:
        leadership.should_stop(math.inf)
        if not ended.wait(_HUNG_SECONDS) and self.pid == os.getpid():
            _LOG.warning("incumbent: the %s was asked to stop, and is still running", task.label)

    def _await(self, work: Awaitable[object], leadership: Leadership, cancel_after: float) -> None:
        with self._changed:
            loop = self._loop = self._loop or _start_loop()
            self._awaits = True
            self._changed.notify_all()
        if not loop.is_closed():
            done = threading.Event()
            future = asyncio.run_coroutine_threadsafe(_drive(work, leadership, cancel_after), loop)
            future.add_done_callback(lambda _: done.set())
            while not done.wait(_RETRY_SECONDS) and not loop.is_closed():
                pass
            if future.done():
                if error := future.result():
                    raise error
                return
        self.request_stop()
        raise RuntimeError("The event loop is closed. Call `await agent.astop()` before it ends.")


class _Candidacy:
    """One registration. A thread polls it, so that its owner's wait can be cancelled.

    Under gevent, both continue in a forked child. There they end without calling the agent.
    """

    def __init__(
        self, http: _Http, request: _Json, on_hung: Callable[[_Candidacy], None] | None = None
    ) -> None:
        # What to report about the newest grant. A worker may not even have seen it.
        self.outcome: _Json = {"declined": True} if "job" in request else {}
        self._http = http
        self._request = request | {"requestId": uuid.uuid4().hex}
        self._pid = os.getpid()
        self._changed = threading.Condition()
        self._path = ""
        self._token = 0
        self._held: Leadership | None = None
        self._rejection: AgentError | None = None
        self._problem: str | None = None
        self._on_hung = on_hung
        self._cancelled = self._ended = self._is_old_agent = False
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
                self._http.call(self._path + "/stopped", self.outcome, timeout=2)
                self.outcome = {"declined": True}
                return True
            except AgentError as error:
                if not error.is_temporary or time.monotonic() > end:
                    break
                time.sleep(_RETRY_SECONDS)
        return False

    def leave(self) -> None:
        """Confirms that no work runs. If this fails, the successor waits for the lease instead."""
        if self._pid != os.getpid():
            return
        self._end()
        body = {"stopped": True} | ({} if self._is_old_agent else self.outcome)
        for _ in range(2):
            if self._path and self._pid == os.getpid():
                with suppress(AgentError):
                    self._http.call(self._path + "/leave", body, timeout=2)
                    return

    def _is_open(self) -> bool:
        return self._pid == os.getpid() and not self._ended

    def _end(self) -> None:
        with self._changed:
            self._ended = True
            if self._held:
                self._held._lose()
            self._changed.notify_all()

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
                        reply = self._http.call(self._path + query, timeout=left * 0.75)
                    else:
                        reply = self._register()
                    state = reply.body["state"]
                    self._accept(reply)
                except AgentError as error:
                    if not error.is_temporary and not (self._path and error.status == 404):
                        self._rejection = error
                        return
                    self._warn(str(error))
                    if not error.is_temporary:
                        return
                    time.sleep(_RETRY_SECONDS)
        finally:
            self._end()
            if self._on_hung and self._held:
                time.sleep(_HUNG_SECONDS)
                if self._pid == os.getpid():
                    self._on_hung(self)  # It has no effect if the owner has left.

    def _register(self) -> _Reply:
        if "job" in self._request:
            reply = self._http.call("/workers", self._request)
        else:
            try:
                reply = self._http.call("/candidacies", self._request | {"announce": True})
            except AgentError as error:
                if error.status != 400 or not self._is_open():
                    raise
                # An agent of an earlier version rejects the fields that it does not know.
                reply = self._http.call("/candidacies", self._request)
                self._is_old_agent = True
        self._path = "/candidacies/" + reply.body["id"]
        if self._ended:  # The owner left before the id was known.
            self.leave()
        return reply

    def _accept(self, reply: _Reply) -> None:
        body = reply.body
        if body["reason"] == "rejected":
            raise AgentError(400, body["problem"])
        self._warn(body["problem"])
        with self._changed:
            if body["state"] == "lost" or (self._held and self._held.token != body["token"]):
                self._end()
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
        if problem and problem != self._problem and self._is_open():
            _LOG.warning("incumbent: %s", problem)
        self._problem = problem


@dataclass(frozen=True)
class _Reply:
    body: _Json
    sent: float
    sent_wall: float


class _Http:
    def __init__(self, url: str, token: str) -> None:
        if urllib.parse.urlsplit(url).scheme not in ("http", "https"):
            raise ValueError("The agent's URL is not an HTTP URL. Write it as http://HOST:PORT.")
        self._url = url.rstrip("/") + "/v1"
        self._headers = {"Content-Type": "application/json"}
        if token := token.strip():
            if not token.isprintable():
                raise ValueError("The agent's token has a control character. Use a single line.")
            self._headers["Authorization"] = "Bearer " + token

    def call(self, path: str, body: object = None, timeout: float = 20) -> _Reply:
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(self._url + path, data, self._headers)
        sent, sent_wall = time.monotonic(), time.time()
        try:
            try:
                with _OPENER.open(request, timeout=timeout) as response:
                    return _Reply(json.load(response), sent, sent_wall)
            except urllib.error.HTTPError as error:
                raise AgentError(error.code, _message(error.read().decode())) from None
        except (OSError, HTTPException, ValueError) as error:
            raise AgentError(0, f"no reply from the agent: {error}") from error


def _message(body: str) -> str:
    with suppress(ValueError, LookupError, TypeError):  # A proxy may have replied.
        return str(json.loads(body)["error"]["message"])
    return body.strip()


def _campaign(
    election: str,
    name: str | None,
    metadata: str,
    priority: int,
    fences: list[str] | None,
    all_effects_fenced: bool,
) -> _Json:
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


def _preference(after: float | None, interval: float | None) -> _Json:
    """Omits what is not set, because an agent of an earlier version rejects these fields."""
    fields = {"preferAfterMillis": after, "preferIntervalMillis": interval}
    return {key: round(seconds * 1000) for key, seconds in fields.items() if seconds is not None}


def _failure(leadership: Leadership, error: BaseException) -> _Json:
    """Work that was asked to stop is interrupted, and has not failed."""
    if leadership.should_stop():
        return {}
    text = type(error).__name__
    with suppress(Exception):  # Its __str__ can fail.
        text += f": {error}"
    # A driver's further lines quote statements and rows.
    return {"error": text.splitlines()[0][:500]}


def _execute(cursor: Any, statements: Iterator[str], abort: Iterator[str]) -> None:
    """After a failure, `abort` keeps a caller that ignores the error from committing."""
    try:
        _send(cursor, statements)
    except Exception:
        with suppress(Exception):
            _send(cursor, abort)
        raise


async def _aexecute(cursor: Any, statements: Iterator[str], abort: Iterator[str]) -> None:
    try:
        await _asend(cursor, statements)
    except Exception:
        with suppress(Exception):
            await _asend(cursor, abort)
        raise


def _send(cursor: Any, statements: Iterator[str]) -> None:
    # One call each: that is how the database detects autocommit.
    for statement in statements:
        if inspect.isawaitable(result := getattr(cursor, "execute", cursor)(statement)):
            if inspect.iscoroutine(result):
                result.close()
            raise TypeError("The cursor is asynchronous. Await afence or acomplete instead.")


async def _asend(cursor: Any, statements: Iterator[str]) -> None:
    for statement in statements:
        await getattr(cursor, "execute", cursor)(statement)


async def _drive(
    work: Awaitable[object], leadership: Leadership, cancel_after: float
) -> BaseException | None:
    """Awaits the work. Its error is returned, because a SystemExit would stop the event loop."""
    task = asyncio.current_task()

    async def cancel_when_due() -> None:
        await leadership.ashould_stop(math.inf)
        end = time.monotonic() + cancel_after
        while (left := min(leadership.remaining(), end - time.monotonic())) > 0:
            await asyncio.sleep(min(left, _RETRY_SECONDS))
        if task:
            task.cancel()

    watcher = asyncio.create_task(cancel_when_due())
    try:
        leadership._require_valid()  # The event loop may have been busy.
        await work
        return None
    except asyncio.CancelledError:
        return StoppedError("The task was cancelled.")
    except (Exception, SystemExit) as error:  # noqa: BLE001
        return error
    finally:
        watcher.cancel()
        if inspect.iscoroutine(work):
            work.close()


def _running_loop() -> asyncio.AbstractEventLoop | None:
    with suppress(RuntimeError):
        return asyncio.get_running_loop()
    return None


def _start_loop() -> asyncio.AbstractEventLoop:
    loop = asyncio.new_event_loop()

    def run() -> None:
        loop.run_forever()
        loop.close()

    threading.Thread(target=run, name="incumbent", daemon=True).start()
    return loop


@contextmanager
def _stop_on_signal(supervisor: _Supervisor) -> Iterator[None]:
    previous: dict[int, Any] = {}

    def restore() -> None:
        for number, handler in previous.items():
            signal.signal(number, handler or signal.SIG_DFL)

    def handle(number: int, _: object) -> None:
        restore()
        supervisor.request_stop()
        if supervisor.pid != os.getpid():  # A forked child inherits the handler.
            signal.raise_signal(number)

    if threading.current_thread() is threading.main_thread():
        for number in signal.SIGTERM, signal.SIGINT:
            previous[number] = signal.signal(number, handle)
    try:
        yield
    finally:
        restore()
