"""An agent whose replies each test scripts."""

import importlib
import json
import logging
import os
import queue
import threading
import unittest
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from logging.handlers import QueueHandler
from typing import Any
from unittest import mock

import incumbent
from incumbent import Agent

PATIENCE = 60
STANDBY = {"id": "c", "state": "standby", "token": None, "reason": None, "problem": None}
SQL = {"fence": ["lock", "check"], "complete": []}
TRANSACTIONAL = {"db": SQL | {"complete": ["complete"], "abort": ["abort"]}}
RUN = {"job": "j", "scheduledForMillis": 1000, "attempt": 2, "idempotencyKey": "k", "manual": False}


def leading(token: int = 1, **fields: object) -> dict[str, Any]:
    grant = {"state": "leading", "token": token, "grant": "g", "sql": {"db": SQL}, "run": RUN}
    return STANDBY | grant | {"validMillis": 600_000, "maxWallGainMillis": 60_000} | fields


def internals(module: str) -> Any:
    """A private module of the package, or else the generated file."""
    is_package = hasattr(incumbent, "__path__")
    return importlib.import_module(f"incumbent.{module}") if is_package else incumbent


class Handler(BaseHTTPRequestHandler):
    server: "ScriptedAgent"

    def do_GET(self) -> None:
        if self.path == "/health":
            self.send_response_only(200)
            self.end_headers()
            self.wfile.write(b"this process is running")
            return
        self.server.stalls.put(self.headers["Incumbent-Stalled"])
        self.reply(self.server.polls[self.path.split("/")[3].split("?")[0]].get())

    def do_POST(self) -> None:
        call = self.path.split("/")[-1]
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if call == "candidacies":
            self.server.lock_marks.append(self.headers["Incumbent-Lock"])
        if call in ("stopped", "leave"):
            self.server.stop_marks.append(self.headers["Incumbent-Saw-Stop"])
        script = self.server.replies.get(call)
        reply = script.pop(0) if script else STANDBY
        if "requestId" in body and isinstance(reply, dict):
            self.server.polls[body["requestId"]] = queue.Queue()
            reply = reply | {"id": body["requestId"]}
        self.server.posts.put((call, body))
        self.reply(reply)

    def reply(self, reply: object) -> None:
        with suppress(OSError):
            self.send_response_only(reply if isinstance(reply, int) else 200)
            self.end_headers()
            self.wfile.write(json.dumps(reply).encode())


class ScriptedAgent(ThreadingHTTPServer):
    """A reply is a body or an HTTP status. A poll waits for `answer`."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.replies: dict[str, list[Any]] = {}
        self.polls: dict[str, queue.Queue[object]] = {}
        self.lock_marks: list[str | None] = []
        self.stop_marks: list[str | None] = []
        self.stalls: queue.Queue[str | None] = queue.Queue()  # One for each poll.
        self.posts: queue.Queue[tuple[str, Any]] = queue.Queue()
        threading.Thread(target=self.serve_forever, args=[0.01], daemon=True).start()

    def answer(self, *replies: object) -> None:
        for reply in replies:
            list(self.polls.values())[-1].put(reply)

    def expect(self, call: str) -> Any:
        actual, body = self.posts.get(timeout=PATIENCE)
        assert actual == call, (actual, body)
        return body


class AgentCase(unittest.IsolatedAsyncioTestCase):
    def setUp(self) -> None:
        self.server = ScriptedAgent()
        self.url = f"http://127.0.0.1:{self.server.server_port}"
        with mock.patch.dict(os.environ, INCUMBENT_AGENT=self.url):
            self.agent = Agent(cancel_after=0)
        self.sql: list[str] = []
        self.log: queue.Queue[logging.LogRecord] = queue.Queue()
        logger, handler = logging.getLogger("incumbent"), QueueHandler(self.log)
        logger.addHandler(handler)
        self.addCleanup(logger.removeHandler, handler)

    def tearDown(self) -> None:
        self.assertTrue(self.agent.stop(PATIENCE))
        self.server.shutdown()
        self.server.server_close()

    def elect(self, *replies: object) -> None:
        self.server.replies["candidacies"] = list(replies or [leading()])

    def start(self, work: Any) -> Any:
        """Registers a job, and returns its request."""
        self.agent.job("j", timeout=1.5)(work)
        self.agent.start()
        return self.server.expect("workers")

    def await_log(self, text: str) -> str:
        while text not in (line := self.log.get(timeout=PATIENCE).getMessage()):
            pass
        return line

    def rest_of_log(self) -> str:
        internals("_log").log_queue().flush()
        return "\n".join(self.log.get().getMessage() for _ in range(self.log.qsize()))
