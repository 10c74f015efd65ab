"""Django's stale connections are replaced around each attempt, and nothing else is disturbed."""

import asyncio
import queue
import threading
import unittest
import uuid
from collections.abc import Callable
from typing import Any
from unittest import mock

from asgiref.sync import SyncToAsync, sync_to_async
from django.db import connection, connections, transaction
from incumbent import Agent, Leadership, Run
from shop import PATIENCE, await_first_run, sql, until


def backend(alias: str) -> int:
    with connections[alias].cursor() as cursor:
        cursor.execute("SELECT pg_backend_pid()")
        return int(cursor.fetchone()[0])


def is_connected(pid: int) -> bool:
    return bool(sql(f"SELECT 1 FROM pg_stat_activity WHERE pid = {pid}"))


def on_sync_thread(call: Callable[[], Any]) -> Any:
    return SyncToAsync.single_thread_executor.submit(call).result(PATIENCE)


def plain(step: Callable[[], None]) -> Callable[[Run], object]:
    return lambda _: step()


def awaited(step: Callable[[], None]) -> Callable[[Run], object]:
    async def work(_: Run) -> None:
        await sync_to_async(step)()

    return work


def own_loop(step: Callable[[], None]) -> Callable[[Run], object]:
    return lambda run: asyncio.run(awaited(step)(run))


class DjangoConnectionsTest(unittest.TestCase):
    def setUp(self) -> None:
        sql("CREATE TABLE IF NOT EXISTS ledger (id int); DELETE FROM ledger")
        self.agent = Agent()
        self.addCleanup(lambda: self.agent.stop(PATIENCE))

    def start(self, work: Callable[[Run], object]) -> str:
        job = str(uuid.uuid4())
        options = {"cron": "* * * * * *", "zone": "UTC", "database": "postgres", "max_attempts": 1}
        self.agent.job(job, **options)(work)
        self.agent.start()
        return job

    def two_attempts(self, kind: Any, step: Callable[[], object]) -> list[object]:
        """Returns the result or the error of each."""
        results: queue.Queue[object] = queue.Queue()

        def record() -> None:
            try:
                results.put(step())
            except Exception as error:
                results.put(error)

        self.agent = Agent()
        self.start(kind(record))
        first_two = [results.get(timeout=PATIENCE) for _ in range(2)]
        self.assertTrue(self.agent.stop(PATIENCE))
        return first_two

    def test_replaces_a_persistent_connection_that_the_database_has_ended(self) -> None:
        def use_and_terminate() -> int:
            pid = backend("persistent")
            sql(f"SELECT pg_terminate_backend({pid})")
            until(lambda: not is_connected(pid))
            return pid

        for kind in plain, awaited, own_loop:
            with self.subTest(kind.__name__):
                self.assertEqual(
                    [*map(type, self.two_attempts(kind, use_and_terminate))], [int] * 2
                )

    def test_follows_conn_max_age(self) -> None:
        for kind in plain, awaited:
            with self.subTest(kind.__name__):
                first, second = self.two_attempts(
                    kind, lambda: (backend("default"), backend("persistent"))
                )
                self.assertNotEqual(first[0], second[0])
                self.assertEqual(first[1], second[1])
                until(lambda: not is_connected(second[0]))

    def test_lead_keeps_the_callers_connection(self) -> None:
        pid = backend("default")
        with self.agent.lead("other"):
            self.assertEqual(backend("default"), pid)
        self.assertEqual(backend("default"), pid)

    def test_keeps_an_atomic_block_of_the_shared_thread(self) -> None:
        atomic = transaction.atomic()
        on_sync_thread(atomic.__enter__)
        on_sync_thread(lambda: connection.cursor().execute("INSERT INTO ledger VALUES (1)"))
        self.two_attempts(awaited, lambda: None)
        on_sync_thread(lambda: atomic.__exit__(None, None, None))
        self.assertEqual(sql("SELECT * FROM ledger"), [1])

    def test_keeps_the_working_connection_of_other_work(self) -> None:
        pids: queue.Queue[int] = queue.Queue()

        @self.agent.service("other")
        async def service(leadership: Leadership) -> None:
            pids.put(await sync_to_async(backend)("default"))
            await leadership.ashould_stop(PATIENCE)

        agent = self.agent
        self.addCleanup(agent.stop, PATIENCE)
        agent.start()
        pid = pids.get(timeout=PATIENCE)
        self.assertEqual(self.two_attempts(awaited, lambda: backend("default")), [pid, pid])

    def test_a_failure_to_close_changes_no_outcome(self) -> None:
        wrapper = type(connections["default"])
        for kind in plain, awaited:
            with mock.patch.object(wrapper, "close", side_effect=OSError) as close:
                self.agent = Agent()
                job = self.start(kind(lambda: backend("default")))
                self.assertEqual(await_first_run(job), "succeeded")
                self.assertTrue(self.agent.stop(PATIENCE))
            close.assert_called()

    def test_a_busy_shared_thread_does_not_block_an_attempt(self) -> None:
        finish = threading.Event()
        self.addCleanup(finish.set)
        SyncToAsync.single_thread_executor.submit(finish.wait)
        self.assertEqual(await_first_run(self.start(lambda _: asyncio.sleep(0))), "succeeded")
