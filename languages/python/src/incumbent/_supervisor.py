"""Runs the registered functions, restarts them after errors, and stops them."""

from __future__ import annotations

import asyncio
import inspect
import logging
import math
import os
import threading
import time
from collections.abc import Awaitable, Callable
from contextvars import ContextVar
from dataclasses import dataclass
from functools import partial
from typing import Any

from ._asyncio import LoopProbe, drive, running_loop, start_loop
from ._candidacy import Candidacy, failure
from ._common import HUNG_SECONDS, RETRY_SECONDS, Json
from ._django import (
    close_broken_shared_connections,
    close_stale_connections,
    fresh_async_connections,
)
from ._errors import AgentError, StoppedError, TaskCancelledError, describe
from ._hosts import at_exit
from ._http import Http
from ._leadership import Leadership, Run
from ._log import log, log_queue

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
