"""Run with `python3 -m unittest discover -s tests`."""

import asyncio
import os
import queue
import signal
import sqlite3
import threading
import unittest
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any
from unittest import mock

from scripted import PATIENCE, SQL, STANDBY, TRANSACTIONAL, AgentCase, internals, leading

from incumbent import Agent, AgentError, FakeLeadership, FakeRun, Leadership, Run, StoppedError


class LeadershipTest(AgentCase):
    def test_fences_only_while_the_lease_is_valid(self) -> None:
        self.elect()
        with self.agent.lead("e") as leadership:
            leadership.fence(self.sql.append)
        self.assertRaises(StoppedError, leadership.fence, self.sql.append)
        self.assertEqual(self.sql, ["lock", "check"])

    def test_rejects_a_lease_that_ends_while_the_fence_waits(self) -> None:
        def wait_for_lock(_: str) -> None:
            self.server.answer(404)
            leadership.should_stop(PATIENCE)

        self.elect()
        with self.agent.lead("e") as leadership:
            self.assertRaises(StoppedError, leadership.fence, wait_for_lock)

    async def test_aborts_the_transaction_after_any_failure(self) -> None:
        stale = mock.Mock(side_effect=[KeyError, None, OSError])
        cursor = mock.AsyncMock()
        self.elect(leading(sql={"db": SQL | {"abort": ["a", "b", "c"]}}))
        with self.agent.lead("e") as leadership:
            self.assertRaises(KeyError, leadership.fence, lambda sql: stale(sql))
        self.assertEqual([it.args[0] for it in stale.mock_calls], ["lock", "a", "b"])
        self.assertRaises(StoppedError, leadership.fence, self.sql.append)
        self.assertEqual(self.sql, ["a", "b", "c"])
        with self.assertRaises(StoppedError):
            await leadership.afence(cursor)
        self.assertEqual(cursor.execute.await_count, 3)

    async def test_aborts_differently_if_the_first_statement_cannot_be_prepared(self) -> None:
        self.elect(leading(sql={"db": SQL | {"abort": ["a", "b"], "abortPrepared": ["x", "y"]}}))
        with self.agent.lead("e") as leadership:
            for errors, expected in ([KeyError, OSError], "axy"), ([KeyError, None, OSError], "ab"):
                cursor = mock.Mock(execute=mock.Mock(side_effect=[*errors, None, None]))
                self.assertRaises(KeyError, leadership.fence, cursor)
                acursor = mock.Mock(execute=mock.AsyncMock(side_effect=[*errors, None, None]))
                with self.assertRaises(KeyError):
                    await leadership.afence(acursor)
                for it in cursor, acursor:
                    sent = [call.args[0] for call in it.execute.mock_calls]
                    self.assertEqual(sent, ["lock", *expected])

    async def test_rejects_an_object_that_would_execute_nothing(self) -> None:
        @contextmanager
        def begin(*_: object) -> Iterator[None]:
            yield

        def cursor(_name: str) -> object:
            return mock.Mock()

        unknown: list[Any] = [None, "password", object(), sqlite3.Connection, begin, begin()]
        unknown.append(cursor)
        self.elect()
        with self.agent.lead("e") as leadership:
            for it in unknown:
                with self.assertRaisesRegex(TypeError, "cannot execute SQL") as raised:
                    leadership.fence(it)
                self.assertNotIn("password", str(raised.exception))
            with self.assertRaisesRegex(TypeError, "is synchronous"):
                await leadership.afence(self.sql.append)

    def test_rejects_an_ambiguous_fence_and_an_asynchronous_cursor(self) -> None:
        self.elect(leading(sql={"a": SQL, "b": SQL}))
        with self.agent.lead("e") as leadership:
            self.assertRaises(ValueError, leadership.fence, self.sql.append)
            self.assertRaises(ValueError, leadership.fence, self.sql.append, "c")
            self.assertRaises(TypeError, leadership.fence, mock.AsyncMock(), "a")

    def test_forked_child_reads_the_grant_but_neither_leads_nor_releases(self) -> None:
        self.elect()
        with self.agent.lead("e") as leadership:
            if child := os.fork():
                self.assertEqual(os.waitpid(child, 0)[1], 0)
                self.server.expect("candidacies")
                self.assertTrue(self.server.posts.empty())
            stops = leadership.should_stop()
        if not child:
            os._exit(0 if stops and leadership.grant == "g" else 1)
        self.assertFalse(stops)

    def test_does_not_send_a_rejected_campaign_again(self) -> None:
        self.elect(400, leading())
        with self.assertRaises(AgentError), self.agent.lead("e"):
            self.fail("it leads")
        self.assertIn("announce", self.server.expect("candidacies"))


class ServiceTest(AgentCase):
    def test_reports_each_error_and_backs_off_up_to_a_minute(self) -> None:
        self.elect(*[leading()] * 8)
        self.agent.service("e")(mock.Mock(side_effect=ValueError("boom\nrow")))
        with mock.patch.object(internals("_supervisor").Supervisor, "_pause") as pause:
            self.agent.start()
            for _ in range(8):
                self.server.expect("candidacies")
                self.assertEqual(self.server.expect("leave")["error"], "ValueError: boom")
            self.server.expect("candidacies")
        self.assertEqual([it.args[0] for it in pause.mock_calls], [1, 2, 4, 8, 16, 32, 60, 60])

    def test_standby_stops_although_its_poll_is_never_answered(self) -> None:
        self.agent.service("e")(print)
        self.agent.start()
        self.server.expect("candidacies")
        self.assertTrue(self.agent.stop(PATIENCE))
        self.server.expect("leave")

    def test_leader_stays_valid_until_its_work_has_returned(self) -> None:
        started, finish = threading.Event(), threading.Event()

        @self.agent.service("e")
        def work(leadership: Leadership) -> None:
            started.set()
            finish.wait()
            leadership.fence(self.sql.append)
            leadership.raise_if_stopping()

        self.elect()
        self.agent.start()
        self.server.expect("candidacies")
        started.wait(PATIENCE)
        self.assertFalse(self.agent.stop(0.05))
        self.assertTrue(self.server.posts.empty())
        finish.set()
        self.assertEqual(self.server.expect("leave"), {"stopped": True})
        self.assertEqual(self.sql, ["lock", "check"])

    @mock.patch.object(internals("_supervisor"), "HUNG_SECONDS", 0)
    def test_logs_work_that_delays_the_stop(self) -> None:
        @self.agent.service("e")
        def work(_: Leadership) -> None:
            self.agent.stop()
            self.sql.append(self.await_log("still running"))

        self.elect()
        self.agent.run()
        self.assertIn("the service e was asked to stop", "".join(self.sql))

    def test_warns_once_of_a_return_that_was_not_asked_for(self) -> None:
        for work in mock.Mock(), mock.AsyncMock():
            self.elect(leading(1), leading(2))
            self.agent = Agent(self.url)
            self.agent.service("e")(work)
            with mock.patch.object(internals("_supervisor").Supervisor, "_pause"):
                self.agent.start()
                for call in "candidacies", "leave", "candidacies", "leave", "candidacies":
                    self.server.expect(call)
            self.agent.stop()
            self.server.expect("leave")
            self.assertEqual(self.rest_of_log().count("the service e returned without"), 1)

    async def test_blocked_event_loop_keeps_leading(self) -> None:
        started: asyncio.Queue[Leadership] = asyncio.Queue()

        @self.agent.service("e")
        async def work(leadership: Leadership) -> None:
            started.put_nowait(leadership)
            await leadership.ashould_stop(PATIENCE)

        self.elect()
        async with self.agent:
            leadership = await started.get()
            self.server.answer(leading(validMillis=900_000))
            while leadership.remaining() <= 600:  # This blocks the loop until the renewal.
                self.assertFalse(leadership.should_stop(0.01))

    def test_run_ends_at_sigterm(self) -> None:
        @self.agent.service("e")
        async def work(leadership: Leadership) -> None:
            os.kill(os.getpid(), signal.SIGTERM)
            await leadership.ashould_stop(PATIENCE)

        self.elect()
        self.agent.run()
        self.server.expect("candidacies")
        self.assertEqual(self.server.expect("leave"), {"stopped": True})
        self.assertEqual(signal.getsignal(signal.SIGTERM), signal.SIG_DFL)
        self.assertEqual(self.rest_of_log(), "")

    def test_run_raises_a_rejection_and_start_retries_it(self) -> None:
        self.elect(401, 401)
        self.agent.service("e")(print)
        self.assertRaises(AgentError, self.agent.run)
        self.agent.start()
        for _ in range(3):
            self.server.expect("candidacies")

    def test_ignores_the_byte_order_mark_of_a_token_file(self) -> None:
        headers = internals("_http").Http(self.url, "\ufeffsecret\r\n")._headers
        self.assertEqual(headers["Authorization"], "Bearer secret")

    def test_rejects_mistakes_in_the_set_up(self) -> None:
        self.assertRaises(ValueError, Agent, "localhost:1")
        self.assertRaises(ValueError, Agent, self.url, "two\nlines")
        for seconds in -1, 86_401, float("nan"), "20":
            self.assertRaisesRegex(ValueError, "shutdown_timeout", Agent, shutdown_timeout=seconds)
        self.assertRaises(RuntimeError, self.agent.start)
        self.assertRaises(TypeError, self.agent.job("j"), lambda _: (yield))
        self.agent.service("e")(print)
        self.assertRaises(ValueError, self.agent.service("e"), print)
        self.agent.start()
        self.assertRaises(RuntimeError, self.agent.job("late"), print)

    async def test_async_with_returns_the_agent_and_starts_what_the_block_registers(self) -> None:
        started = asyncio.Event()
        self.elect()
        async with self.agent as agent:
            self.assertIs(agent, self.agent)

            @agent.service("e")
            async def work(leadership: Leadership) -> None:
                started.set()
                await leadership.ashould_stop(PATIENCE)

            await asyncio.wait_for(started.wait(), PATIENCE)
        self.server.expect("candidacies")
        self.assertEqual(self.server.expect("leave"), {"stopped": True})

    @mock.patch.object(internals("_agent"), "_REGISTRATION_SECONDS", 0)
    async def test_async_with_warns_if_nothing_is_registered(self) -> None:
        with self.assertLogs("incumbent") as logs:
            async with self.agent:
                await asyncio.sleep(0.01)
        self.assertIn("No service or job", logs.output[0])

    async def test_cancelled_coroutine_cleans_up_before_the_release(self) -> None:
        started: asyncio.Queue[object] = asyncio.Queue()
        cursor = mock.AsyncMock()

        @self.agent.service("e")
        async def work(leadership: Leadership) -> None:
            try:
                started.put_nowait(asyncio.get_running_loop())
                await asyncio.Event().wait()
            finally:
                await asyncio.sleep(0.05)
                await leadership.afence(cursor)

        self.elect()
        async with self.agent:
            self.assertIs(await started.get(), asyncio.get_running_loop())
            self.assertRaises(RuntimeError, self.agent.stop)
        self.assertEqual(cursor.execute.await_count, 2)
        self.server.expect("candidacies")
        self.assertEqual(self.server.expect("leave"), {"stopped": True})


class JobTest(AgentCase):
    def test_runs_each_token_once_and_reports_its_outcome(self) -> None:
        work = mock.Mock(side_effect=[None, KeyError(1)])
        self.assertEqual(self.start(work)["timeoutMillis"], 1500)
        self.server.answer(STANDBY | {"state": "elected"}, leading(1))
        self.assertEqual(self.server.expect("stopped"), {"token": 1, "returned": True})
        self.server.answer(leading(1), leading(2))
        self.assertEqual(self.server.expect("stopped"), {"token": 2, "error": "KeyError: 1"})
        self.server.answer(leading(3, state="stopping"))
        self.assertEqual(self.server.expect("stopped"), {"token": 3, "declined": True})
        self.assertEqual([it.args[0].token for it in work.mock_calls], [1, 2])
        self.assertEqual(str(work.call_args.args[0].scheduled_for), "1970-01-01 00:00:01+00:00")

    def test_repeats_an_outcome_only_with_its_token(self) -> None:
        self.server.replies["stopped"] = [503, 409]
        self.start(mock.Mock())
        self.server.answer(leading())
        self.assertEqual(self.server.expect("stopped"), self.server.expect("stopped"))
        self.assertEqual(
            self.server.expect("leave"), {"stopped": True, "token": 1, "returned": True}
        )

    def test_last_run_leaves_with_its_outcome(self) -> None:
        self.start(lambda _: self.agent.stop())
        self.server.answer(leading())
        self.assertEqual(
            self.server.expect("leave"), {"stopped": True, "token": 1, "returned": True}
        )

    def test_timed_out_run_cannot_complete(self) -> None:
        def work(run: Run) -> None:
            self.server.answer(leading(state="stopping", reason="timeout"))
            run.should_stop(PATIENCE)
            run.complete(self.sql.append)

        self.start(work)
        self.server.answer(leading(sql=TRANSACTIONAL))
        self.assertEqual(self.server.expect("stopped"), {"token": 1})
        self.assertEqual(self.sql, ["abort"])

    def test_reports_a_stop_only_if_the_code_has_read_the_signal(self) -> None:
        async def work(run: Run) -> None:
            if run.token == 5:
                return
            self.server.answer(leading(run.token, state="stopping", reason="handover"))
            if run.token != 3:
                run.should_stop(PATIENCE)  # It blocks, so no cancellation comes first.
            if run.token == 2:
                run.raise_if_stopping()
            if run.token >= 3:
                await asyncio.Event().wait()

        self.start(work)
        for token in range(1, 6):
            self.server.answer(leading(token))
            self.server.expect("stopped")
        self.assertEqual(self.server.stop_marks, ["true", "true", None, None, None])

    def test_transactional_run_fails_without_its_completion(self) -> None:
        self.start(lambda run: run.token == 1 or run.complete(self.sql.append))
        self.server.answer(leading(1, sql=TRANSACTIONAL))
        self.assertIn("`complete`", self.server.expect("stopped")["error"])
        self.server.answer(leading(2, sql=TRANSACTIONAL))
        self.assertEqual(self.server.expect("stopped"), {"token": 2, "returned": True})

    @mock.patch.object(internals("_candidacy"), "HUNG_SECONDS", 0)
    def test_leaves_up_to_three_hung_attempts_behind(self) -> None:
        started, finish = threading.Semaphore(0), threading.Semaphore(0)

        def work(_: Run) -> None:
            started.release()
            finish.acquire()

        self.start(work)
        for count in 1, 2, 3:
            self.server.answer(leading(count))
            started.acquire()
            self.server.answer(leading(count, state="lost", reason="timeout", validMillis=0))
            if count < 3:
                self.server.expect("workers")
        self.assertRaises(queue.Empty, self.server.posts.get, timeout=0.5)
        finish.release()
        self.server.expect("leave")
        self.server.expect("workers")
        self.assertTrue(self.agent.stop(5))
        finish.release(2)

    def test_fails_a_generator_behind_a_decorator(self) -> None:
        self.start(lambda run: (it for it in [run]))
        self.server.answer(leading())
        self.assertIn("generator", self.server.expect("stopped").get("error", ""))

    def test_survives_an_error_that_cannot_be_printed(self) -> None:
        self.start(mock.Mock(side_effect=type("Odd", (Exception,), {"__str__": None})))
        self.server.answer(leading())
        self.assertEqual(self.server.expect("stopped"), {"token": 1, "error": "Odd"})

    def test_registers_again_after_a_restart_of_the_agent(self) -> None:
        first = self.start(print)
        self.server.answer(503, 404)
        self.assertEqual(self.server.expect("leave"), {"stopped": True, "declined": True})
        self.assertNotEqual(self.server.expect("workers")["requestId"], first["requestId"])


class FakeTest(unittest.TestCase):
    def test_leadership_stops_and_loses_on_request(self) -> None:
        leadership = FakeLeadership(stop_after=2)
        self.assertFalse(asyncio.run(leadership.ashould_stop(3600)))
        self.assertEqual([leadership.should_stop(3600) for _ in range(2)], [False, True])
        leadership.fence(self.fail)
        leadership.lose()
        self.assertRaises(StoppedError, leadership.fence, self.fail)
        self.assertEqual(leadership.fenced, 1)

    def test_run_completes_only_after_the_fence(self) -> None:
        run = FakeRun("invoice")
        self.assertRaises(RuntimeError, run.complete, self.fail)
        run.fence(self.fail)
        run.complete(self.fail)
        self.assertTrue(run.completed)
        self.assertEqual(run.idempotency_key, "invoice@2000-01-01T00:00:00Z")
