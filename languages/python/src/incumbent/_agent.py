"""The entry point of the API."""

from __future__ import annotations

import asyncio
import inspect
import json
import os
import time
import urllib.parse
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any, Literal, TypeVar

from ._asyncio import running_loop
from ._candidacy import Candidacy, failure
from ._common import LOG, RETRY_SECONDS, Json
from ._hosts import MISSING_MAIN_GUARD, check_uwsgi, is_reimporting_main, stop_on_signal
from ._http import HEALTH_PATH, Http
from ._leadership import Leadership, Run
from ._log import log_queue
from ._supervisor import Supervisor, Task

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
