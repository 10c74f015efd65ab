"""What the application's log and the job's history say about a failure."""

import builtins
import ctypes
import threading
import unittest
from pathlib import Path
from unittest import mock

from scripted import PATIENCE, STANDBY, AgentCase, internals, leading

from incumbent import AgentError, Run


class LogTest(AgentCase):
    def lose(self, first: object, *replies: object) -> str:
        """Returns the line that is logged while the work still runs."""
        started, finish = threading.Event(), threading.Event()
        self.addCleanup(finish.set)

        def work(_: Run) -> None:
            started.set()
            finish.wait()

        self.start(work)
        self.server.answer(first)
        self.assertTrue(started.wait(PATIENCE))
        self.server.answer(*replies)
        line = self.await_log("the job j lost its lease, so the run may be repeated")
        finish.set()
        self.server.expect("leave")
        self.assertNotIn("lost its lease", self.rest_of_log())
        return line

    def test_names_the_gil_although_the_work_returns_normally(self) -> None:
        self.start(lambda _: ctypes.PyDLL(None).sleep(3))  # PyDLL does not release the GIL.
        self.server.answer(leading(validMillis=2500))
        self.assertEqual(
            self.server.expect("leave"), {"stopped": True, "token": 1, "returned": True}
        )
        log = self.rest_of_log()
        self.assertEqual(log.count("lost its lease"), 1)
        self.assertRegex(log, "lost its lease.*GIL.*child process")

    def test_names_the_gil_if_the_agent_missed_the_heartbeats(self) -> None:
        self.assertIn("GIL", self.lose(leading(), leading(state="lost", reason="no-heartbeat")))

    def test_names_the_coordinator_if_the_agent_lost_the_lease(self) -> None:
        line = self.lose(leading(), leading(state="lost", reason="lease-lost"))
        self.assertIn("coordinator", line)

    def test_names_the_coordinator_if_the_validity_dwindles(self) -> None:
        self.assertIn("coordinator", self.lose(leading(), leading(validMillis=0)))

    def test_names_a_restarted_agent(self) -> None:
        self.assertIn("A heartbeat failed", self.lose(leading(), 404))

    def test_names_a_silent_agent(self) -> None:
        self.assertIn("no reply from the agent", self.lose(leading(validMillis=3000)))

    def test_logs_a_problem_that_comes_and_goes_once(self) -> None:
        self.start(lambda _: None)
        problems = ["it is slow", None, "it is slow", "it is down"]
        self.server.answer(*(STANDBY | {"problem": problem} for problem in problems))
        self.await_log("it is slow")
        self.assertIn("it is down", self.await_log("it is"))

    def test_is_silent_about_a_run_that_ends_normally(self) -> None:
        self.start(lambda _: None)
        self.server.answer(leading())
        self.server.expect("stopped")
        self.assertTrue(self.agent.stop(PATIENCE))
        self.assertEqual(self.rest_of_log(), "")

    def test_reports_the_lost_lease_of_lead(self) -> None:
        self.elect()
        with self.agent.lead("e") as leadership:
            self.server.answer(leading(state="lost", reason="no-heartbeat"))
            leadership.should_stop(PATIENCE)
        self.assertIn("the leader of e lost its lease", self.rest_of_log())

    def test_names_the_setting_for_a_wrong_token(self) -> None:
        self.server.replies["workers"] = [401]
        self.start(print)
        self.assertIn("INCUMBENT_AGENT_TOKEN", self.await_log("the job j was rejected"))

    def test_logs_why_a_worker_gets_no_runs_once(self) -> None:
        self.start(lambda _: None)
        self.server.answer(*[STANDBY | {"problem": "another description"}] * 2, leading())
        self.server.expect("stopped")
        self.assertEqual(self.rest_of_log(), "incumbent: another description")

    def test_an_error_after_the_stop_signal_is_a_warning(self) -> None:
        def work(run: Run) -> None:
            self.server.answer(leading(state="stopping"))
            run.should_stop(PATIENCE)
            raise OSError("canceling statement")

        self.start(work)
        self.server.answer(leading())
        record = self.log.get(timeout=PATIENCE)
        self.assertEqual(record.levelname, "WARNING")
        self.assertRegex(record.getMessage(), "(?s)job j was asked to stop.*canceling statement")

    def test_logs_a_failing_agent_every_minute(self) -> None:
        self.start(print)
        self.server.answer(503, 503, STANDBY | {"problem": "next"})
        self.await_log("503")
        self.assertEqual(self.log.get(timeout=PATIENCE).getMessage(), "incumbent: next")
        with mock.patch.object(internals("_http"), "_QUIET_SECONDS", 0):
            self.server.answer(503, 503, STANDBY | {"problem": "last"})
            lines = [self.log.get(timeout=PATIENCE).getMessage() for _ in range(2)]
        self.assertEqual(lines, ["incumbent: 503"] * 2)


class MonitoringTest(AgentCase):
    def test_lead_marks_a_lock_only_on_request(self) -> None:
        self.elect(leading(), leading())
        with self.agent.lead("e"), self.agent.lead("e", as_lock=True):
            self.assertEqual(self.server.lock_marks, [None, "true"])

    def test_lead_reports_only_a_block_that_finishes_by_itself(self) -> None:
        self.elect(leading(), leading(), leading())
        with self.agent.lead("e"):
            self.server.expect("candidacies")
        self.assertEqual(
            self.server.expect("leave"), {"stopped": True, "token": 1, "returned": True}
        )
        with self.agent.lead("e") as leadership:
            self.server.expect("candidacies")
            self.server.answer(leading(state="stopping"))
            leadership.should_stop(PATIENCE)
        self.assertEqual(self.server.expect("leave"), {"stopped": True})
        with self.assertRaises(SystemExit), self.agent.lead("e"):
            self.server.expect("candidacies")
            raise SystemExit(0)
        self.assertEqual(self.server.expect("leave"), {"stopped": True})

    def test_reports_a_hung_event_loop_until_it_answers(self) -> None:
        released = threading.Event()
        self.addCleanup(released.set)

        async def hang(run: Run) -> None:
            released.wait(PATIENCE)
            await run.ashould_stop(PATIENCE)

        def await_heartbeat(is_stalled: bool) -> None:
            for _ in range(1000):
                if bool(self.server.stalls.get(timeout=PATIENCE)) == is_stalled:
                    return
                self.server.answer(leading())
            self.fail(f"No heartbeat has {is_stalled=}.")

        with mock.patch.object(internals("_asyncio"), "_STALL_SECONDS", 2):
            self.start(hang)
            self.server.answer(leading())
            self.assertRegex(self.await_log("loop of the job j"), "(?s)not answered.*in hang")
            await_heartbeat(is_stalled=True)
            released.set()
            self.assertIn("answers again", self.await_log("loop of the job j"))
            self.server.answer(leading())
            await_heartbeat(is_stalled=False)

    def test_ping_raises_unless_the_agent_answers(self) -> None:
        self.agent.ping()
        self.server.shutdown()
        with self.assertRaisesRegex(AgentError, "no reply from the agent"):
            self.agent.ping(timeout=0.1)


def caused(error: Exception, cause: Exception) -> Exception:
    error.__cause__ = cause
    return error


class CauseTest(AgentCase):
    def report(self, error: Exception) -> str:
        def work(_: Run) -> None:
            raise error

        self.start(work)
        self.server.answer(leading())
        return str(self.server.expect("stopped")["error"])

    def test_stores_what_the_other_languages_store(self) -> None:
        table = Path(__file__).parents[2].joinpath("stored-errors.txt").read_text("utf-8")
        for line in table.splitlines():
            if line and not line.startswith("#"):
                sides = line.split(" => ")
                stored = internals("_errors").describe(OSError(sides[0]), is_stored=True)
                self.assertEqual(stored, "OSError: " + sides[-1])

    def test_logs_a_url_and_reports_only_its_host(self) -> None:
        error = caused(ValueError("no invoice"), OSError("https://pay/v1?sig=Sesame"))
        self.assertEqual(
            self.report(error), "ValueError: no invoice; caused by OSError: https://pay"
        )
        self.assertIn("sig=Sesame", self.await_log("the job j failed"))

    def test_keeps_the_first_line_of_each_cause(self) -> None:
        cause = OSError("\nrefused\nrow")
        cause.__cause__ = TimeoutError()
        self.assertEqual(
            self.report(caused(ValueError("no invoice\nrow"), cause)),
            "ValueError: no invoice; caused by OSError: refused; caused by TimeoutError",
        )

    def test_omits_an_error_that_was_handled_and_replaced(self) -> None:
        error = ValueError("a")
        error.__context__ = OSError("secret")
        self.assertEqual(self.report(error), "ValueError: a")

    def test_omits_a_cause_that_the_wrapper_repeats(self) -> None:
        error = caused(ValueError("(driver) refused"), OSError("refused"))
        self.assertEqual(self.report(error), "ValueError: (driver) refused")

    def test_keeps_the_root_of_a_long_and_cyclic_chain(self) -> None:
        error = root = Exception("root")
        for number in range(20):
            error = caused(ValueError(str(number) * 600), error)
        root.__cause__ = error
        text = self.report(error)
        self.assertLessEqual(len(text), 500)
        self.assertRegex(text, "^ValueError: 1919.*caused by Exception: root$")

    @unittest.skipUnless(hasattr(builtins, "ExceptionGroup"), "requires Python 3.11")
    def test_names_the_first_error_of_a_task_group(self) -> None:
        group = vars(builtins)["ExceptionGroup"]("tasks", [OSError("refused")])
        self.assertIn("caused by OSError: refused", self.report(group))
