"""The shutdown timeout, the interpreter's exit, and children of multiprocessing."""

import asyncio
import os
import signal
import subprocess
import sys
import tempfile
import textwrap
import threading
from pathlib import Path
from typing import Any
from unittest import mock

from scripted import PATIENCE, TRANSACTIONAL, AgentCase, internals, leading

import incumbent
from incumbent import Agent, Leadership, Run, StoppedError

RETURNED = {"stopped": True, "token": 1, "returned": True}
INTERRUPTED = {"stopped": True, "token": 1}


class ShutdownTimeoutTest(AgentCase):
    def stop_during(self, work: Any, shutdown_timeout: float | None, **reply: object) -> None:
        started = threading.Event()

        def announce(run: Run) -> object:
            result = work(run)
            started.set()
            return result

        self.agent = Agent(self.url, cancel_after=0, shutdown_timeout=shutdown_timeout)
        self.start(announce)
        self.server.answer(leading(1, **reply))
        self.assertTrue(started.wait(PATIENCE))
        self.agent.stop(0)

    async def finish_after_the_stop(self, run: Run) -> None:
        await run.ashould_stop(PATIENCE)
        await asyncio.sleep(0.6)
        await run.acomplete(mock.AsyncMock())

    def test_lets_a_coroutine_finish_and_complete(self) -> None:
        self.stop_during(self.finish_after_the_stop, 600, sql=TRANSACTIONAL)
        self.assertEqual(self.server.expect("leave"), RETURNED)

    def test_a_return_after_should_stop_is_an_interruption(self) -> None:
        self.stop_during(lambda run: asyncio.to_thread(run.should_stop, PATIENCE), 600)
        self.assertEqual(self.server.expect("leave"), INTERRUPTED)

    def test_a_return_after_ashould_stop_is_an_interruption(self) -> None:
        self.stop_during(lambda run: run.ashould_stop(PATIENCE), 600)
        self.assertEqual(self.server.expect("leave"), INTERRUPTED)

    def test_a_job_that_has_not_seen_the_stop_succeeds(self) -> None:
        def work(run: Run) -> object:
            self.assertFalse(run.should_stop())
            return asyncio.sleep(0.6)

        self.stop_during(work, 600)
        self.assertEqual(self.server.expect("leave"), RETURNED)

    def test_cancels_a_coroutine_as_before_if_it_is_unset(self) -> None:
        self.stop_during(self.finish_after_the_stop, None, sql=TRANSACTIONAL)
        self.assertEqual(self.server.expect("leave"), INTERRUPTED)

    def test_cancels_a_coroutine_when_it_ends(self) -> None:
        self.stop_during(lambda _: asyncio.sleep(600), 0.3)
        self.assertIn("the job j did not end", self.await_log("shutdown timeout"))
        self.assertEqual(self.server.expect("leave"), INTERRUPTED)
        self.assertNotIn("lost its lease", self.rest_of_log())

    def test_does_not_delay_an_operators_cancellation(self) -> None:
        self.stop_during(lambda _: asyncio.sleep(600), 600)
        self.server.answer(leading(state="stopping", reason="cancelled"))
        self.assertEqual(self.server.expect("leave"), INTERRUPTED)

    @mock.patch.object(internals("_supervisor"), "HUNG_SECONDS", 0.1)
    def test_gives_up_a_plain_function_without_confirming_its_end(self) -> None:
        started, finish, runs = threading.Event(), threading.Event(), []

        def work(run: Run) -> None:
            runs.append(run)
            started.set()
            finish.wait()

        self.agent = Agent(self.url, shutdown_timeout=0.1)
        self.start(work)
        self.server.answer(leading())
        self.assertTrue(started.wait(PATIENCE))
        self.assertFalse(self.agent.stop())
        self.await_log("given up")
        while runs[0].remaining():
            finish.wait(0.01)
        self.assertRaises(StoppedError, runs[0].fence, self.sql.append)
        self.assertTrue(self.server.posts.empty())
        finish.set()
        self.server.expect("leave")

    @mock.patch.object(internals("_supervisor"), "HUNG_SECONDS", 0)
    def test_does_not_limit_a_service(self) -> None:
        started = threading.Event()
        self.agent = Agent(self.url, shutdown_timeout=0)

        @self.agent.service("e")
        def work(leadership: Leadership) -> None:
            started.set()
            self.await_log("still running")
            leadership.fence(self.sql.append)

        self.elect()
        self.agent.start()
        self.assertTrue(started.wait(PATIENCE))
        self.assertTrue(self.agent.stop())
        self.assertEqual(self.sql, ["lock", "check"])


class ProcessTest(AgentCase):
    """The jobs wait with `_stops`, so that a success shows that they ran to their end."""

    PRELUDE = """
        import multiprocessing, threading, time
        from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
        from incumbent import Agent
        agent, started = Agent(), threading.Event()
        """

    def execute(self, script: str) -> subprocess.CompletedProcess[str]:
        """Runs a script whose first worker gets a run."""
        self.server.replies["workers"] = [leading()]
        library = Path(incumbent.__file__.removesuffix("__init__.py")).parent
        with tempfile.TemporaryDirectory() as directory:
            main = Path(directory, "main.py")
            main.write_text(textwrap.dedent(self.PRELUDE) + textwrap.dedent(script))
            environment = os.environ | {"INCUMBENT_AGENT": self.url, "PYTHONPATH": str(library)}
            return subprocess.run(
                [sys.executable, "-B", main],
                env=environment,
                capture_output=True,
                text=True,
                timeout=PATIENCE,
                check=False,
            )

    def assert_only_run_returned(self, result: subprocess.CompletedProcess[str]) -> None:
        self.assertEqual(result.returncode, 0, result.stderr)
        self.server.expect("workers")
        self.assertEqual(self.server.expect("leave"), RETURNED, result.stderr)
        self.assertTrue(self.server.posts.empty())

    SIGNALS = """
        import ctypes, os, signal

        @agent.job("j")
        %s job(run):
            os.kill(os.getpid(), signal.SIGTERM)
            run._stops(600)
            %s
            time.sleep(0.3)

        agent.run()
        """

    def test_forwarded_signal_lets_the_run_finish(self) -> None:
        for kind, name in ("def", "SIGTERM"), ("async def", "SIGTERM"), ("def", "SIGINT"):
            script = self.SIGNALS % (kind, f"os.kill(os.getpid(), signal.{name})")
            self.assert_only_run_returned(self.execute(script))

    def test_signal_after_a_second_ends_the_process(self) -> None:
        repeat = "time.sleep(1); os.kill(os.getpid(), signal.SIGTERM); time.sleep(600)"
        self.assertEqual(self.execute(self.SIGNALS % ("def", repeat)).returncode, -signal.SIGTERM)

    def test_later_signal_ends_a_process_that_holds_the_gil(self) -> None:
        repeat = "time.sleep(3); ctypes.PyDLL(None).system(b'kill $PPID'); os._exit(0)"
        self.assertEqual(self.execute(self.SIGNALS % ("def", repeat)).returncode, -signal.SIGTERM)

    def test_exit_waits_for_a_slow_log(self) -> None:
        script = """
            import logging
            logging.getLogger("incumbent").addFilter(lambda _: time.sleep(0.3) or True)

            @agent.job("j")
            def job(run):
                started.set()
                raise ValueError("boom")

            agent.start()
            started.wait()
            """
        self.assertIn("ValueError: boom", self.execute(script).stderr)

    def test_exit_stops_the_work_while_executors_still_accept_tasks(self) -> None:
        script = """
            pool = ThreadPoolExecutor(1)
            pool.submit(print).result()  # An idle thread that is no daemon.

            @agent.job("j")
            def job(run):
                with ThreadPoolExecutor() as own:
                    stopping = own.submit(run._stops, 600)
                    started.set()
                    stopping.result()
                pool.submit(print).result()

            agent.start()
            started.wait()
            """
        self.assert_only_run_returned(self.execute(script))

    def test_work_continues_while_another_thread_keeps_the_program_running(self) -> None:
        script = """
            @agent.job("j")
            def job(run):
                started.set()
                run._stops(600)
                print("stopped")

            def serve():
                time.sleep(1)
                print("served")

            agent.start()
            started.wait()
            %s
            """
        for last in "threading.Thread(target=serve).start()", "ThreadPoolExecutor().submit(serve)":
            result = self.execute(script % last)
            self.assert_only_run_returned(result)
            self.assertEqual(result.stdout.split(), ["served", "stopped"])

    def test_exit_waits_for_the_shutdown_timeout(self) -> None:
        script = """
            import sys
            agent = Agent(shutdown_timeout=600)

            @agent.job("j")
            def job(run):
                started.set()
                run._stops(600)
                time.sleep(0.5)

            agent.start()
            sys.modules[type(agent._supervisor).__module__]._EXIT_SECONDS = 0
            sys.modules[type(agent._supervisor).__module__].HUNG_SECONDS = 0
            started.wait()
            """
        self.assert_only_run_returned(self.execute(script))

    def test_child_of_multiprocessing_releases_when_it_ends(self) -> None:
        script = """
            @agent.job("j")
            def job(run):
                started.set()
                run._stops(600)

            def main():
                agent.start()
                started.wait()

            multiprocessing.get_context("fork").Process(target=main).start()
            """
        self.assert_only_run_returned(self.execute(script))

    POOL = """
        @agent.job("j")
        def job(run):
            try:
                with ProcessPoolExecutor(1, multiprocessing.get_context("%s")) as pool:
                    print(pool.submit(abs, -42).result())
            finally:
                agent.stop()
                started.set()

        %s
        """

    def test_unguarded_run_fails_in_a_process_pool(self) -> None:
        for method in "forkserver", "spawn":
            result = self.execute(self.POOL % (method, "agent.run()"))
            self.assertRegex(result.stderr, 'RuntimeError: .* `if __name__ == "__main__":`')
            self.server.expect("workers")
            self.server.expect("leave")
            self.assertTrue(self.server.posts.empty())

    def test_unguarded_start_does_not_make_the_pool_a_worker(self) -> None:
        main = "agent.start(); __name__ == '__main__' and started.wait()"
        result = self.execute(self.POOL % ("spawn", main))
        self.assertIn('`if __name__ == "__main__":`', result.stderr)
        self.assert_only_run_returned(result)

    def test_guarded_run_uses_a_process_pool(self) -> None:
        result = self.execute(self.POOL % ("forkserver", "if __name__ == '__main__': agent.run()"))
        self.assertEqual((result.stdout, result.stderr), ("42\n", ""))
        self.assert_only_run_returned(result)
