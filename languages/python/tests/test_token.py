"""The token that an agent without --token-file creates."""

import os
import tempfile
import threading
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from unittest import mock

from scripted import internals

from incumbent import AgentError


class TokenTest(unittest.TestCase):
    def setUp(self) -> None:
        self.seen: list[str | None] = []
        test = self

        class Handler(BaseHTTPRequestHandler):
            """Creates its token while the first call is under way."""

            def do_GET(self) -> None:
                test.seen.append(self.headers["Authorization"])
                test.file.write_text("secret\n")
                if self.path == "/v1/moved":
                    self.send_response_only(302)
                    self.send_header("Location", "/elsewhere")
                else:
                    is_valid = test.seen[-1] == "Bearer secret" or self.path == "/elsewhere"
                    self.send_response_only(200 if is_valid else 401)
                self.end_headers()
                self.wfile.write(b"{}")

        server = HTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        home = tempfile.TemporaryDirectory()
        self.addCleanup(home.cleanup)
        environment = mock.patch.dict(os.environ, HOME=home.name)
        environment.start()
        self.addCleanup(environment.stop)
        self.port = server.server_port
        self.file = Path(home.name, ".incumbent", f"agent-{self.port}.token")
        self.file.parent.mkdir()

    def test_finds_a_token_that_appears_and_does_not_redirect_it(self) -> None:
        http = internals("_http").Http(f"http://127.0.0.1:{self.port}", "")
        http.call("/e")
        http.call("/moved")
        self.assertEqual(self.seen, [None, "Bearer secret", "Bearer secret", None])

    def test_prefers_a_given_token(self) -> None:
        self.file.write_text("secret")
        with self.assertRaises(AgentError):
            internals("_http").Http(f"http://127.0.0.1:{self.port}", "given").call("/e")
        self.assertEqual(self.seen, ["Bearer given"])

    def test_has_no_token_for_other_hosts(self) -> None:
        self.file.write_text("secret")
        hosts = ["localhost", "[::1]", "127.0.0.2", "127.0.0.1.example", "a.localhost", "192.0.2.1"]
        clients = [internals("_http").Http(f"http://{host}:{self.port}", "") for host in hosts]
        self.assertEqual([it._default_token() for it in clients], ["secret"] * 3 + [""] * 3)
