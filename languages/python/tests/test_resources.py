"""A process that cannot start threads, and a log that blocks or fails."""

import asyncio
import logging
import os
import threading
import weakref
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from unittest import mock

from scripted import PATIENCE, AgentCase, internals, leading

from incumbent import Agent, Leadership, Run


@contextmanager
def lack_of_threads(only: str = "") -> Iterator[None]:
    """Spares the scripted agent, which a real limit on this process would stop too."""
    real = threading.Thread.start

    def start(thread: threading.Thread) -> None:
        if only in thread.name and "process_request" not in thread.name:
            raise RuntimeError("can't start new thread")
        real(thread)

    with mock.patch.object(threading.Thread, "start", start):
        yield


class ThreadsTest(AgentCase):
    def test_service_runs_again_afterwards(self) -> None:
        for work in mock.Mock(), mock.AsyncMock():
            work.side_effect = lambda _: self.agent.stop()
            self.agent = Agent(self.url)
            self.agent.service("e")(work)
            self.agent.start()
            self.server.expect("candidacies")
            with lack_of_threads():
                self.server.answer(leading())
                self.assertIn("can't start new thread", self.server.expect("leave")["error"])
                self.await_log("the service e cannot run")
                self.await_log("the service e cannot run")  # Now it cannot even campaign.
                self.elect(leading(2))
            self.server.expect("candidacies")
            self.assertEqual(self.server.expect("leave"), {"stopped": True})
            work.assert_called_once()

    def test_worker_declines_a_run_and_takes_the_next(self) -> None:
        async def coroutine(_: Run) -> None:
            pass

        # The thread "incumbent" is that of the event loop.
        for work, thread in (mock.Mock(), ""), (coroutine, "incumbent"):
            self.agent = Agent(self.url)
            self.start(work)
            with lack_of_threads(thread):
                self.server.answer(leading())
                self.assertEqual(self.server.expect("leave"), {"stopped": True, "declined": True})
            self.server.expect("workers")
            self.server.answer(leading(2))
            self.assertEqual(self.server.expect("stopped"), {"token": 2, "returned": True})
            self.agent.stop()
            self.server.expect("leave")

    @mock.patch.object(internals("_candidacy"), "HUNG_SECONDS", 0)
    def test_hung_attempt_is_replaced_afterwards(self) -> None:
        started, finish = threading.Event(), threading.Event()

        def work(_: Run) -> None:
            started.set()
            finish.wait(PATIENCE)

        self.start(work)
        self.server.answer(leading())
        self.assertTrue(started.wait(PATIENCE))
        with lack_of_threads():
            self.server.answer(leading(state="lost", reason="timeout", validMillis=0))
            self.await_log("the job j cannot run")
        self.server.expect("workers")
        finish.set()
        self.server.expect("leave")

    def test_failed_start_runs_nothing_and_can_be_repeated(self) -> None:
        self.agent.service("a")(print)
        self.agent.service("b")(print)
        with lack_of_threads("service b"):
            self.assertRaises(RuntimeError, self.agent.start)
        self.agent.start()
        self.assertCountEqual([self.server.expect("candidacies")["election"] for _ in "ab"], "ab")

    async def test_astop_still_waits_for_the_work(self) -> None:
        started = asyncio.Event()

        @self.agent.service("e")
        async def work(leadership: Leadership) -> None:
            started.set()
            await leadership.ashould_stop(PATIENCE)

        self.elect()
        self.agent.start()
        await started.wait()
        with lack_of_threads():
            self.assertTrue(await self.agent.astop())


class HandlerTest(AgentCase):
    def before_each_record(self, action: Callable[[], object]) -> None:
        def accept(_: logging.LogRecord) -> bool:
            action()
            return True

        logging.getLogger("incumbent").addFilter(accept)
        self.addCleanup(logging.getLogger("incumbent").removeFilter, accept)

    @contextmanager
    def blocked_log(self) -> Iterator[None]:
        unblocked = threading.Event()
        self.before_each_record(unblocked.wait)
        try:
            yield
        finally:
            unblocked.set()

    def fail_and_campaign_again(self) -> None:
        self.elect()
        self.agent.service("e")(mock.AsyncMock(side_effect=ValueError("boom")))
        self.agent.start()
        self.server.expect("candidacies")
        self.assertEqual(self.server.expect("leave")["error"], "ValueError: boom")
        self.server.expect("candidacies")
        self.assertTrue(self.agent.stop())

    def test_service_releases_campaigns_and_stops_while_the_log_is_blocked(self) -> None:
        with self.blocked_log():
            self.fail_and_campaign_again()
        self.assertIn("ValueError: boom", self.await_log("the service e failed"))

    def test_service_survives_a_log_that_raises(self) -> None:
        self.before_each_record(mock.Mock(side_effect=OSError))
        self.fail_and_campaign_again()

    def test_worker_polls_and_reports_while_the_log_is_blocked(self) -> None:
        with self.blocked_log():
            self.start(mock.Mock(side_effect=KeyError(1)))
            self.server.answer(503, leading(problem="it is slow"))
            self.assertEqual(self.server.expect("stopped"), {"token": 1, "error": "KeyError: 1"})
        self.await_log("the job j failed")

    @mock.patch.object(internals("_log"), "_BLOCKED_SECONDS", 0)
    def test_blocked_log_keeps_no_variables_of_failed_runs(self) -> None:
        closed = threading.Event()

        def work(_: Run) -> None:
            connection = threading.Event()
            weakref.finalize(connection, closed.set)
            raise KeyError(1)

        with self.blocked_log():
            self.start(work)
            self.server.answer(leading(problem="it is slow"))
            self.server.expect("stopped")
            self.assertTrue(closed.is_set())
        self.assertIn("raise KeyError(1)", self.await_log("the job j failed"))

    def test_counts_the_messages_beyond_its_limit(self) -> None:
        with self.blocked_log():
            for _ in range(1007):
                internals("_log").log(logging.WARNING, "it is slow")
        self.assertIn("lost 7 messages", self.await_log("the log was blocked"))

    def test_record_keeps_the_works_thread_and_context(self) -> None:
        tenant, seen = ContextVar("tenant", default=""), []
        self.before_each_record(lambda: seen.append(tenant.get()))

        def work(_: Run) -> None:
            tenant.set("shop")
            raise KeyError

        self.start(work)
        self.server.answer(leading())
        self.assertEqual((self.log.get(timeout=PATIENCE).threadName, seen), ("job j", ["shop"]))

    def test_forked_child_logs_on_its_own_thread(self) -> None:
        internals("_log").log_queue().start()
        if not (child := os.fork()):
            internals("_log").log(logging.WARNING, "child")
            os._exit(0 if self.rest_of_log() == "incumbent: child" else 1)
        self.assertEqual(os.waitpid(child, 0)[1], 0)
