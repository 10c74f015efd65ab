"""Leader election through `incumbent agent`. Copy this file into your project.

It requires Python 3.10 or later. See docs/guides/other-languages.md.
"""

import json
import logging
import threading
import time
import urllib.error
import urllib.parse
import urllib.request
import uuid
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from http.client import HTTPException
from typing import Any

_LOG = logging.getLogger("incumbent")
_OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))
_RETRY_SECONDS = 0.25


class AgentError(Exception):
    """A failed call. `status` is the HTTP status, or 0 if there was no reply."""

    def __init__(self, status: int, message: str) -> None:
        super().__init__(message)
        self.status = status
        self.is_temporary = status in (0, 429) or status >= 500


@dataclass(frozen=True)
class _Reply:
    body: dict[str, Any]
    sent: float
    sent_wall: float


class Leadership:
    """One grant. Pass `token` or `grant` with every write. Thread-safe."""

    def __init__(self, reply: _Reply) -> None:
        self.token: int = reply.body["token"]
        self.grant: str = reply.body["grant"]
        self._reply = reply
        self._lost = False
        self._lock = threading.RLock()
        self._stop = threading.Event()

    def remaining(self) -> float:
        """The seconds of validity that are left. Once it is 0, it stays 0."""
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
        while (left := self.remaining()) > 0:
            pause = min(left, end - time.monotonic())
            if self._stop.wait(max(pause, 0)) or pause <= 0:
                break
        return self._stop.is_set()

    def _renew(self, reply: _Reply) -> None:
        with self._lock:
            if self.remaining() > 0:
                self._reply = reply
            if reply.body["state"] != "leading":
                self._stop.set()

    def _lose(self) -> None:
        self._lost = True
        self._stop.set()


class Agent:
    """The agent at `url`. `token` is the content of its --token-file, if any."""

    def __init__(self, url: str = "http://127.0.0.1:7460", token: str = "") -> None:
        self._url = url.rstrip("/") + "/v1"
        self._headers = {"Content-Type": "application/json"}
        if token:
            self._headers["Authorization"] = "Bearer " + token.strip()
        self._problem: str | None = None

    @contextmanager
    def lead(
        self,
        election: str,
        *,
        name: str | None = None,
        metadata: str = "",
        priority: int = 0,
        fences: list[str] | None = None,
        all_effects_fenced: bool = False,
    ) -> Iterator[Leadership]:
        """Waits to be elected. Leaving the block confirms that all work has stopped.

        Outages are logged and retried. Raises AgentError if the campaign is rejected.
        """
        campaign = {
            "election": election,
            "name": name,
            "metadata": metadata,
            "priority": priority,
            "fences": fences,
            "allEffectsFenced": all_effects_fenced,
        }
        while True:
            reply = self._retry("/candidacies", campaign | {"requestId": uuid.uuid4().hex})
            path = "/candidacies/" + reply.body["id"]
            try:
                if leadership := self._await_grant(path, reply):
                    with self._heartbeat(path, leadership):
                        yield leadership
                    return
            finally:
                self._leave(path)
            time.sleep(_RETRY_SECONDS)

    def leader(self, election: str, while_token: int | None = None) -> dict[str, Any] | None:
        """The leader, if any. Waits up to 10 s while its token is `while_token` (0: none)."""
        query = "" if while_token is None else f"?while={while_token}&waitMillis=10000"
        reply = self._call("/elections/" + urllib.parse.quote(election, safe="") + query)
        leader: dict[str, Any] | None = reply.body["leader"]
        return leader

    def _await_grant(self, path: str, reply: _Reply) -> Leadership | None:
        try:
            while reply.body["state"] == "standby":
                reply = self._retry(path + "?while=standby&waitMillis=10000")
        except AgentError as error:
            if error.status == 404:
                return None
            raise
        if reply.body["reason"] == "rejected":
            raise AgentError(400, reply.body["problem"])
        if reply.body["state"] != "leading":
            return None
        leadership = Leadership(reply)
        return None if leadership.should_stop() else leadership

    @contextmanager
    def _heartbeat(self, path: str, leadership: Leadership) -> Iterator[None]:
        def poll() -> None:
            state = "leading"
            while (left := leadership.remaining()) > 0:
                query = f"?while={state}&waitMillis={min(int(left * 1000 / 3), 10000)}"
                try:
                    reply = self._call(path + query, timeout=left * 0.75)
                    leadership._renew(reply)
                    state = reply.body["state"]
                    self._warn(reply.body["problem"])
                except AgentError as error:
                    if not error.is_temporary:
                        leadership._lose()
                    self._warn(str(error))
                    time.sleep(_RETRY_SECONDS)

        threading.Thread(target=poll, name="incumbent", daemon=True).start()
        try:
            yield
        finally:
            leadership._lose()

    def _leave(self, path: str) -> None:
        # If this fails, the successor waits for the lease instead.
        for _ in range(2):
            with suppress(AgentError):
                self._call(path + "/leave", {"stopped": True}, timeout=2)
                return

    def _retry(self, path: str, body: object = None) -> _Reply:
        while True:
            try:
                reply = self._call(path, body)
                self._warn(reply.body["problem"])
                return reply
            except AgentError as error:
                if not error.is_temporary:
                    raise
                self._warn(str(error))
                time.sleep(_RETRY_SECONDS)

    def _warn(self, problem: str | None) -> None:
        if problem and problem != self._problem:
            _LOG.warning("incumbent: %s", problem)
        self._problem = problem

    def _call(self, path: str, body: object = None, timeout: float = 20) -> _Reply:
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(self._url + path, data, self._headers)
        sent, sent_wall = time.monotonic(), time.time()
        try:
            try:
                with _OPENER.open(request, timeout=timeout) as response:
                    return _Reply(json.load(response), sent, sent_wall)
            except urllib.error.HTTPError as error:
                raise AgentError(error.code, error.read().decode().strip()) from None
        except (OSError, HTTPException, ValueError) as error:
            raise AgentError(0, f"no reply from the agent: {error}") from error
