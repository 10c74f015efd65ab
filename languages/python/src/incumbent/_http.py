"""Calls to the agent."""

from __future__ import annotations

import json
import re
import time
import urllib.error
import urllib.parse
import urllib.request
from contextlib import suppress
from dataclasses import dataclass
from http.client import HTTPException
from pathlib import Path

from ._common import Json
from ._errors import AgentError

# The agent is never behind the environment's proxy.
_OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))
_QUIET_SECONDS = 60.0
_LOOPBACK = re.compile(r"localhost|127(\.[0-9]{1,3}){3}|::1")
# It is outside the versioned API, and its reply is not JSON.
HEALTH_PATH = "/health"


@dataclass(frozen=True)
class Reply:
    """The body of a reply, and the monotonic and wall time at which its request was sent."""

    body: Json
    sent: float
    sent_wall: float


class Http:
    def __init__(self, url: str, token: str) -> None:
        if urllib.parse.urlsplit(url).scheme not in ("http", "https"):
            raise ValueError("The agent's URL is not an HTTP URL. Write it as http://HOST:PORT.")
        self._url = url.rstrip("/")
        self._recent_problems: dict[str, tuple[float]] = {}
        self._headers = {"Content-Type": "application/json"}
        if token := token.removeprefix("\ufeff").strip():
            if not token.isprintable():
                raise ValueError("The agent's token has a control character. Use a single line.")
            self._headers["Authorization"] = "Bearer " + token

    def _default_token(self) -> str:
        """Reads the file for each call, because the agent may start after this process."""
        url = urllib.parse.urlsplit(self._url)
        if "Authorization" not in self._headers and _LOOPBACK.fullmatch(url.hostname or ""):
            with suppress(OSError, RuntimeError, ValueError):
                file = Path.home() / ".incumbent" / f"agent-{url.port or 80}.token"
                if re.fullmatch("[!-~]+", token := file.read_text("ascii").strip()):
                    return token
        return ""

    def is_news(self, problem: str) -> bool:
        """True once a minute for a problem, of which every service and job may hear.

        It takes no lock, because a forked child could inherit that while it is held.
        """
        now = (time.monotonic(),)  # An object that only this call has.
        for text, (logged,) in self._recent_problems.copy().items():
            if now[0] - logged >= _QUIET_SECONDS:
                self._recent_problems.pop(text, None)
        return self._recent_problems.setdefault(problem, now) is now

    def call(
        self,
        path: str,
        body: object = None,
        timeout: float = 20,
        headers: dict[str, str] | None = None,
    ) -> Reply:
        is_api = path != HEALTH_PATH
        url = self._url + ("/v1" if is_api else "") + path
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(url, data, self._headers | (headers or {}))
        if token := self._default_token():
            request.add_unredirected_header("Authorization", "Bearer " + token)
        sent, sent_wall = time.monotonic(), time.time()
        try:
            try:
                with _OPENER.open(request, timeout=timeout) as response:
                    return Reply(json.load(response) if is_api else {}, sent, sent_wall)
            except urllib.error.HTTPError as error:
                with error:
                    message = _message(error.read().decode())
                if error.code == 401:
                    if token != self._default_token():  # The agent has just created it.
                        return self.call(path, body, timeout, headers)
                    message += " (as $INCUMBENT_AGENT_TOKEN, or with Agent(token=...))"
                raise AgentError(error.code, message) from None
        except (OSError, HTTPException, ValueError) as error:
            raise AgentError(0, f"no reply from the agent: {error}") from error


def _message(body: str) -> str:
    with suppress(ValueError, LookupError, TypeError):  # A proxy may have replied.
        return str(json.loads(body)["error"]["message"])
    return body.strip()
