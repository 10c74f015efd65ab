"""The languages suite tests the supported libraries themselves, against real databases."""

import re
import sqlite3
from contextlib import closing
from typing import Any
from unittest import mock

from scripted import SQL, AgentCase, internals, leading

from incumbent import FakeRun, StoppedError

MYSQL = {"db": SQL | {"dialect": "mysql", "abort": ["abort"]}}


class Driver:
    """A connection that is its own cursor, and fails the statements with these prefixes."""

    def __init__(self, *failing: str) -> None:
        self.sent: list[str] = []
        self.failing = failing

    def cursor(self) -> "Driver":
        return self

    def execute(self, statement: str) -> None:
        self.sent.append(re.sub(" '.*'", "", statement))
        if statement.startswith(self.failing):
            raise OSError(statement)

    def commit(self) -> None:
        self.sent.append("commit")

    def close(self) -> None:
        self.sent.append("close")


class TransactionTest(AgentCase):
    def test_uses_xa_on_mysql_where_fence_refuses_a_connection(self) -> None:
        db = Driver()
        self.elect(leading(sql=MYSQL))
        with self.agent.lead("e") as leadership:
            with leadership.transaction(db):
                db.execute("write")
            self.assertRaisesRegex(TypeError, r"\.transaction\(", leadership.fence, db)
        self.assertRaises(StoppedError, leadership.transaction, db)
        expected = ["XA START", "lock", "check", "write", "XA END", "XA COMMIT ONE PHASE", "abort"]
        self.assertEqual(db.sent, expected)

    def test_closes_a_connection_that_cannot_leave_xa_and_keeps_the_error(self) -> None:
        db = Driver("XA END", "XA ROLLBACK")
        self.elect(leading(sql=MYSQL))
        with (
            self.agent.lead("e") as leadership,
            self.assertRaises(KeyError),
            leadership.transaction(db),
        ):
            raise KeyError
        self.assertEqual(db.sent[-3:], ["XA END", "XA ROLLBACK", "close"])

    async def test_rejects_a_function_and_the_wrong_kind_of_with(self) -> None:
        function: Any = self.sql.append
        with self.assertRaisesRegex(TypeError, "cannot start"), FakeRun().transaction(function):
            self.fail()
        with self.assertRaisesRegex(TypeError, "is synchronous"):
            async with FakeRun().transaction(Driver()):
                self.fail()

    def test_logs_a_call_without_with(self) -> None:
        with mock.patch.object(internals("_transaction"), "log") as log:
            FakeRun().transaction(Driver())
        self.assertIn("without `with`", log.call_args.args[1])

    def test_a_fake_commits_and_rolls_back_on_sqlite(self) -> None:
        run = FakeRun()
        with closing(sqlite3.connect(":memory:")) as db:
            db.execute("CREATE TABLE ledger (id int)")
            with run.transaction(db):
                db.execute("INSERT INTO ledger VALUES (1)")
                run.complete(db)
            with self.assertRaises(KeyError), run.transaction(db):
                db.execute("INSERT INTO ledger VALUES (2)")
                raise KeyError
            self.assertEqual(db.execute("SELECT * FROM ledger").fetchall(), [(1,)])
