"""`transaction` with each library's own object, on each database."""

import asyncio
import importlib.util
import threading
import unittest
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from functools import partial
from typing import Any

import psycopg
import pymysql
import sqlalchemy
from data_layers import ASYNC_URL, ENGINE, IS_OLD, Ledger
from django.db import connections, transaction
from incumbent import Agent, FakeLeadership, Leadership
from incumbent._django import close_stale_connections
from shop import MYSQL_SERVERS, sql, until
from sqlalchemy import text
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine
from sqlalchemy.orm import Session, scoped_session, sessionmaker

DATABASES = ["postgres", *MYSQL_SERVERS]
ENGINES = {"postgres": ENGINE} | {
    name: sqlalchemy.create_engine("mysql+pymysql://", connect_args=server)
    for name, server in MYSQL_SERVERS.items()
}
XA_REJECTION = "XAER_RMFAIL"


class Db:
    """A library's object. An asynchronous one has a loop, so that one test serves both kinds."""

    def __init__(self, target: Any, execute: Any, loop: Any = None, begin: Any = None) -> None:
        self.target, self._execute, self._loop, self._begin = target, execute, loop, begin

    def execute(self, statement: str) -> None:
        result = self._execute(statement)
        if self._loop:
            self._loop.run_until_complete(result)

    def insert(self, value: int) -> None:
        self.execute(f"INSERT INTO ledger VALUES ({value})")

    def fence(self, leadership: Leadership) -> None:
        if self._loop:
            self._loop.run_until_complete(leadership.afence(self.target))
        else:
            leadership.fence(self.target)

    @contextmanager
    def transaction(self, leadership: Leadership) -> Iterator[None]:
        scope, run = (
            leadership.transaction(self.target),
            self._loop and self._loop.run_until_complete,
        )
        if not run:
            with scope:
                yield
            return
        run(scope.__aenter__())
        try:
            yield
        except BaseException as error:
            run(scope.__aexit__(type(error), error, error.__traceback__))
            raise
        run(scope.__aexit__(None, None, None))

    @contextmanager
    def own_transaction(self) -> Iterator[None]:
        """The application's transaction, which commits."""
        if self._begin:
            with self._begin():
                yield
        else:
            self.execute("BEGIN")
            yield
            self.execute("COMMIT")


@contextmanager
def driver(connect: Callable[[], Any], as_cursor: bool = False) -> Iterator[Db]:
    def execute(statement: str) -> None:
        db.cursor().execute(statement)
        if statement == "COMMIT":  # psycopg2 tracks its transactions by itself.
            db.commit()

    with closing(connect()) as db:
        yield Db(db.cursor() if as_cursor else db, execute)


@contextmanager
def alchemy(connect: Callable[[], Any]) -> Iterator[Db]:
    with closing(connect()) as db:
        yield Db(db, lambda it: db.execute(text(it)), begin=db.begin)


@contextmanager
def django(alias: str, as_cursor: bool = False) -> Iterator[Db]:
    db = connections[alias]
    try:
        target = db.cursor() if as_cursor else db
        yield Db(
            target, lambda it: db.cursor().execute(it), begin=partial(transaction.atomic, alias)
        )
    finally:
        close_stale_connections()


@contextmanager
def async_driver(connect: Callable[[], Any]) -> Iterator[Db]:
    async def execute(statement: str) -> None:
        await (db if hasattr(db, "execute") else await db.cursor()).execute(statement)

    async def start() -> Any:
        return await connect()

    with closing(asyncio.new_event_loop()) as loop:
        db = loop.run_until_complete(start())
        try:
            yield Db(db, execute, loop)
        finally:
            loop.run_until_complete(db.close() or asyncio.sleep(0))


@contextmanager
def async_alchemy(use_session: bool, url: str, **options: Any) -> Iterator[Db]:
    with closing(asyncio.new_event_loop()) as loop:
        run, engine = loop.run_until_complete, create_async_engine(url, connect_args=options)
        db = AsyncSession(engine) if use_session else run(engine.connect().start())

        @contextmanager
        def begin() -> Iterator[None]:
            run(db.begin().start())
            yield
            run(db.commit())

        try:
            yield Db(db, lambda it: db.execute(text(it)), loop, begin)
        finally:
            run(db.close())
            run(engine.dispose())


def layers_of(database: str) -> dict[str, Callable[[], Any]]:
    engine, server = ENGINES[database], MYSQL_SERVERS.get(database)
    connect = partial(pymysql.connect, **server) if server else psycopg.connect
    alias = database if server else "default"
    layers = {
        "driver": partial(driver, connect),
        "autocommit": partial(driver, partial(connect, autocommit=True)),
        "cursor": partial(driver, connect, as_cursor=True),
        "raw": partial(driver, engine.raw_connection),
        "core": partial(alchemy, engine.connect),
        "session": partial(alchemy, partial(Session, engine)),
        "scoped": partial(alchemy, lambda: scoped_session(sessionmaker(engine))),
        "django": partial(django, alias),
        "django-cursor": partial(django, alias, as_cursor=True),
    }
    if not server:
        layers["async-psycopg"] = partial(async_driver, psycopg.AsyncConnection.connect)
        layers["async-core"] = partial(async_alchemy, False, ASYNC_URL)
        layers["async-session"] = partial(async_alchemy, True, ASYNC_URL)
    if not server and IS_OLD:  # Debian's Python has these.
        import asyncpg
        import psycopg2

        def psycopg2_autocommit() -> Any:
            db = psycopg2.connect("")
            db.autocommit = True
            return db

        layers["asyncpg"] = partial(async_driver, asyncpg.connect)
        layers["psycopg2"] = partial(driver, partial(psycopg2.connect, ""))
        layers["psycopg2-autocommit"] = partial(driver, psycopg2_autocommit)
    if server and importlib.util.find_spec("aiomysql"):
        import aiomysql

        options = {"db" if key == "database" else key: value for key, value in server.items()}
        layers["aiomysql"] = partial(async_driver, partial(aiomysql.connect, **options))
        layers["async-core"] = partial(async_alchemy, False, "mysql+aiomysql://", **options)
        layers["async-session"] = partial(async_alchemy, True, "mysql+aiomysql://", **options)
    return layers


def ledger(database: str) -> list[int]:
    return sql("SELECT id FROM ledger ORDER BY id", database)


def each_layer(*databases: str) -> Callable[[Any], Any]:
    """Runs the test as a leader, with an empty ledger."""

    def decorate(test: Any) -> Any:
        def run(self: "TransactionCase") -> None:
            for database in self.each_database(*databases):
                for name, connect in layers_of(database).items():
                    with self.subTest(f"{name} on {database}"), connect() as db:
                        sql("DELETE FROM ledger", database)
                        test(self, db)

        return run

    return decorate


class TransactionCase(unittest.TestCase):
    database: str
    leading: ExitStack

    def setUp(self) -> None:
        for database in DATABASES:
            sql("DROP TABLE IF EXISTS ledger", database)
            sql("CREATE TABLE ledger (id int PRIMARY KEY)", database)

    def elect(self) -> None:
        self.leading.close()
        self.leadership = self.leading.enter_context(Agent().lead("e", fences=[self.database]))

    def each_database(self, *databases: str) -> Iterator[str]:
        for self.database in databases:
            with ExitStack() as self.leading:
                self.elect()
                yield self.database

    def assert_reusable(self, db: Db, *rows: int) -> None:
        """The ledger has only these rows, and the connection commits another transaction."""
        with db.transaction(self.leadership):
            db.insert(99)
        self.assertEqual(ledger(self.database), [*rows, 99])


class EachDatabaseTest(TransactionCase):
    @each_layer(*DATABASES)
    def test_commits_at_the_end_of_the_block(self, db: Db) -> None:
        with db.transaction(self.leadership):
            db.insert(1)
            self.assertEqual(ledger(self.database), [])
        self.assert_reusable(db, 1)

    @each_layer(*DATABASES)
    def test_rolls_back_and_keeps_the_original_error(self, db: Db) -> None:
        with self.assertRaises(KeyboardInterrupt if not db._loop else KeyError):
            with db.transaction(self.leadership):
                db.insert(1)
                raise KeyboardInterrupt if not db._loop else KeyError
        with self.assertRaisesRegex(Exception, "(?i)duplicate"), db.transaction(self.leadership):
            db.insert(2)
            db.insert(2)
        self.assert_reusable(db)

    @each_layer(*DATABASES)
    def test_rejects_a_stale_grant_before_the_block(self, db: Db) -> None:
        sql("UPDATE incumbent_fence SET grant_id = '' WHERE scope = 'e'", self.database)
        with self.assertRaisesRegex(Exception, "is stale"), db.transaction(self.leadership):
            self.fail("The block ran.")
        self.elect()
        self.assert_reusable(db)

    @each_layer(*DATABASES)
    def test_rejects_an_open_transaction_and_leaves_it_intact(self, db: Db) -> None:
        with db.own_transaction():
            db.insert(1)
            with self.assertRaisesRegex(RuntimeError, "has an open transaction"):
                with db.transaction(self.leadership):
                    self.fail("The block ran.")
            self.assertEqual(ledger(self.database), [])
        self.assert_reusable(db, 1)

    @each_layer(*DATABASES)
    def test_commits_nothing_after_a_claim_terminates_the_session(self, db: Db) -> None:
        failures = []
        with self.assertRaises(Exception), db.transaction(self.leadership):
            db.insert(1)
            self.elect()
            for value in 2, 3, 4:  # A library may reconnect only after it has reported an error.
                try:
                    db.insert(value)
                except Exception as error:
                    failures.append(error)
        self.assertEqual((len(failures), ledger(self.database)), (3, []))
        if self.database in MYSQL_SERVERS:
            self.assertEqual(sql("XA RECOVER", self.database), [])

    @each_layer(*DATABASES)
    def test_keeps_the_error_of_a_lost_connection(self, db: Db) -> None:
        original = None
        with self.assertRaises(Exception) as raised, db.transaction(self.leadership):
            self.elect()
            try:
                db.insert(1)
            except Exception as error:
                original = error
                raise
        self.assertIs(raised.exception, original)

    @each_layer(*DATABASES)
    def test_a_fake_commits_and_rolls_back(self, db: Db) -> None:
        fake = FakeLeadership()
        with self.assertRaises(KeyError), db.transaction(fake):
            db.insert(1)
            raise KeyError
        with db.transaction(fake):
            db.insert(2)
        self.assertEqual((fake.fenced, ledger(self.database)), (2, [2]))


class PostgresTest(TransactionCase):
    @each_layer("postgres")
    def test_reports_that_an_ignored_error_has_lost_the_writes(self, db: Db) -> None:
        with self.assertRaisesRegex(Exception, "is aborted"), db.transaction(self.leadership):
            db.insert(1)
            with suppress(Exception):
                db.insert(1)
        self.assert_reusable(db)

    def test_commits_no_write_that_follows_a_commit_in_the_block(self) -> None:
        for _ in self.each_database("postgres"):
            with driver(psycopg.connect) as db, self.assertRaisesRegex(Exception, "ended early"):
                with db.transaction(self.leadership):
                    db.target.execute("COMMIT")
                    db.insert(1)
        self.assertEqual(ledger("postgres"), [])

    def test_a_lock_before_the_fence_sees_the_rows_that_it_waited_for(self) -> None:
        def commit_when_awaited(writer: Any) -> None:
            until(lambda: sql("SELECT 1 FROM pg_locks WHERE NOT granted"))
            writer.commit()

        for _ in self.each_database("postgres"):
            with psycopg.connect() as writer, psycopg.connect() as db:
                writer.execute("INSERT INTO ledger VALUES (1)")
                threading.Thread(target=commit_when_awaited, args=[writer]).start()
                db.isolation_level = psycopg.IsolationLevel.SERIALIZABLE
                db.execute("LOCK TABLE ledger")
                self.leadership.fence(db)
                self.assertEqual(db.execute("SELECT id FROM ledger").fetchall(), [(1,)])


class MysqlTest(TransactionCase):
    @each_layer(*MYSQL_SERVERS)
    def test_rejects_each_ddl_statement(self, db: Db) -> None:
        with db.transaction(self.leadership):
            db.insert(1)
            for ddl in "CREATE TABLE copy (id int)", "DROP TABLE ledger":
                self.assertRaisesRegex(Exception, XA_REJECTION, db.execute, ddl)
            self.assertEqual(ledger(self.database), [])
        self.assertEqual(sql("SHOW TABLES LIKE 'copy'", self.database), [])
        self.assert_reusable(db, 1)

    @each_layer(*MYSQL_SERVERS)
    def test_rejects_truncate_and_refill_before_any_row_is_lost(self, db: Db) -> None:
        sql("INSERT INTO ledger VALUES (1)", self.database)
        with self.assertRaisesRegex(Exception, XA_REJECTION), db.transaction(self.leadership):
            db.execute("TRUNCATE ledger")
            db.insert(2)
        self.assert_reusable(db, 1)

    @each_layer(*MYSQL_SERVERS)
    def test_rejects_a_write_after_a_deadlock(self, db: Db) -> None:
        with self.assertRaisesRegex(Exception, "XA"), db.transaction(self.leadership):
            with self.assertRaisesRegex(Exception, "Deadlock"):
                self.lose_deadlock(db.insert)
            with suppress(Exception):
                db.insert(3)
        self.assert_reusable(db)

    @each_layer(*MYSQL_SERVERS)
    def test_keeps_the_error_of_a_deadlock(self, db: Db) -> None:
        with self.assertRaisesRegex(Exception, "1213"), db.transaction(self.leadership):
            self.lose_deadlock(db.insert)
        self.assert_reusable(db)

    @each_layer(*MYSQL_SERVERS)
    def test_fence_refuses_it_and_names_transaction(self, db: Db) -> None:
        with suppress(Exception), db.own_transaction():
            try:
                db.fence(self.leadership)
            except TypeError as error:
                refusal = str(error)
            db.insert(1)
        self.assertIn("leadership.transaction(", refusal)
        self.assertEqual(ledger(self.database), [])

    def test_rejects_a_write_after_a_write_conflict(self) -> None:
        for database in self.each_database("mariadb"):
            sql("INSERT INTO ledger VALUES (1)", database)
            with layers_of(database)["autocommit"]() as db:
                db.execute("SET SESSION innodb_snapshot_isolation = ON")
                with self.assertRaisesRegex(Exception, "XA"), db.transaction(self.leadership):
                    db.execute("SELECT * FROM ledger")
                    sql("DELETE FROM ledger", database)
                    self.assertRaisesRegex(
                        Exception, "1020", db.execute, "UPDATE ledger SET id = 2"
                    )
                    db.insert(3)
                self.assert_reusable(db)

    @each_layer(*MYSQL_SERVERS)
    def test_a_cancelled_statement_leaves_no_transaction(self, db: Db) -> None:
        async def work() -> None:
            async with self.leadership.transaction(db.target):
                await db._execute("INSERT INTO ledger VALUES (1)")
                db._loop.call_later(0.05, asyncio.current_task().cancel)
                await db._execute("DO SLEEP(0.5)")

        if db._loop:
            self.assertRaises(asyncio.CancelledError, db._loop.run_until_complete, work())
            sql("INSERT INTO ledger VALUES (1)", self.database)  # It waits for the rollback.

    def test_leaves_autocommit_as_it_was(self) -> None:
        for database in self.each_database(*MYSQL_SERVERS):
            for mode in False, True:
                with pymysql.connect(**MYSQL_SERVERS[database], autocommit=mode) as db:
                    with self.leadership.transaction(db):
                        self.assertEqual(db.get_autocommit(), mode)
                    self.assertEqual(db.get_autocommit(), mode)

    def lose_deadlock(self, insert: Callable[[int], None]) -> None:
        """InnoDB rolls back the transaction that has written less."""
        with pymysql.connect(**MYSQL_SERVERS[self.database]) as other, other.cursor() as cursor:
            cursor.executemany("INSERT INTO ledger VALUES (%s)", range(100, 200))
            insert(1)
            waiter = threading.Thread(target=cursor.execute, args=["INSERT INTO ledger VALUES (1)"])
            waiter.start()
            try:
                insert(100)
            finally:
                waiter.join()
                other.rollback()


class OrmTest(TransactionCase):
    def test_a_session_flushes_and_runs_its_hooks_inside_the_transaction(self) -> None:
        for database in self.each_database(*DATABASES):
            with Session(ENGINES[database]) as db:
                seen: list[int] = []

                def audit(session: Session, database: str = database, seen: Any = seen) -> None:
                    if not session.in_nested_transaction():
                        seen += ledger(database)
                        session.add(Ledger(id=3))

                sqlalchemy.event.listen(db, "before_commit", audit)
                with self.leadership.transaction(db):
                    db.add(Ledger(id=1))
                    with db.begin_nested():
                        db.add(Ledger(id=2))
                self.assertEqual((seen, ledger(database)), ([], [1, 2, 3]))

    def test_a_session_reports_a_failed_flush_even_if_it_is_ignored(self) -> None:
        for database in self.each_database(*DATABASES):
            sql("INSERT INTO ledger VALUES (1)", database)
            with Session(ENGINES[database]) as db:
                with self.assertRaises(sqlalchemy.exc.IntegrityError):
                    with self.leadership.transaction(db):
                        db.add(Ledger(id=1))
                with self.assertRaisesRegex(RuntimeError, "rolled back"):
                    with self.leadership.transaction(db), suppress(sqlalchemy.exc.IntegrityError):
                        db.add(Ledger(id=1))
                        db.flush()
                with self.leadership.transaction(db):
                    db.add(Ledger(id=2))
            self.assertEqual(ledger(database), [1, 2])

    def test_a_session_cannot_continue_after_its_own_commit(self) -> None:
        for database in self.each_database(*DATABASES):
            with Session(ENGINES[database]) as db:
                with self.assertRaisesRegex(Exception, "closed transaction"):
                    with self.leadership.transaction(db):
                        db.add(Ledger(id=1))
                        db.commit()
                        db.execute(text("INSERT INTO ledger VALUES (2)"))
            self.assertEqual(ledger(database), [1])

    def test_only_a_fake_joins_the_transaction_of_a_sessions_connection(self) -> None:
        for database in self.each_database(*DATABASES):
            with ENGINES[database].connect() as connection, Session(connection) as db:
                outer = connection.begin()
                with self.assertRaisesRegex(RuntimeError, "has an open transaction"):
                    self.leadership.transaction(db).__enter__()
                with FakeLeadership().transaction(db):
                    db.add(Ledger(id=1))
                outer.rollback()
            self.assertEqual(ledger(database), [])

    def test_accepts_an_engine_with_execution_options(self) -> None:
        for database in self.each_database(*DATABASES):
            engine = ENGINES[database].execution_options(isolation_level="SERIALIZABLE")
            for connect in engine.connect, partial(Session, engine):
                sql("DELETE FROM ledger", database)
                with alchemy(connect) as db:
                    with self.assertRaises(KeyError), db.transaction(self.leadership):
                        db.insert(1)
                        raise KeyError
                    self.assert_reusable(db)
                    with db.own_transaction():
                        db.insert(100)
                    self.assertEqual(ledger(database), [99, 100])

    def test_rejects_a_two_phase_session_before_the_block(self) -> None:
        for database in self.each_database(*DATABASES):
            with Session(ENGINES[database], twophase=True) as db:
                with self.assertRaisesRegex(TypeError, "two-phase"):
                    with self.leadership.transaction(db):
                        self.fail("The block ran.")

    def test_django_nests_its_blocks_and_runs_its_hooks_after_the_commit(self) -> None:
        for database in self.each_database(*DATABASES):
            alias, seen = database if database in MYSQL_SERVERS else "default", []
            with django(alias) as db:
                with db.transaction(self.leadership):
                    with transaction.atomic(alias):
                        db.insert(1)
                    with suppress(KeyError), transaction.atomic(alias):
                        db.insert(2)
                        raise KeyError
                    transaction.on_commit(lambda: seen.extend(ledger(database)), alias)
                self.assertEqual(seen, [1])

                with self.assertRaisesRegex(RuntimeError, "rolled back"):
                    with db.transaction(self.leadership):
                        db.insert(3)
                        transaction.set_rollback(True, alias)
                self.assertTrue(connections[alias].get_autocommit())
                self.assert_reusable(db, 1)
