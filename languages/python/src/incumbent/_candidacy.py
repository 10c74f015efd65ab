"""The agent's protocol: registration, heartbeats and the confirmation of a stop."""

from __future__ import annotations

import logging
import os
import threading
import time
import uuid
from collections.abc import Callable
from contextlib import suppress

from ._common import HUNG_SECONDS, RETRY_SECONDS, Json
from ._errors import AgentError, describe
from ._http import Http, Reply
from ._leadership import BLOCKED, NOT_RENEWED, Leadership, Run
from ._log import log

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
