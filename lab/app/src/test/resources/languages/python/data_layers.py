"""Each library's own object fences the transaction that the library then writes in."""

import asyncio
import importlib.util
import itertools
import unittest
import uuid
from collections.abc import Awaitable, Callable
from contextlib import ExitStack, closing, suppress
from functools import partial
from typing import Any

import psycopg
import pymysql
import sqlalchemy
from django.db import connection, connections, transaction
from incumbent import Agent, Leadership, Run
from incumbent._django import close_stale_connections
from shop import MYSQL, MYSQL_SERVERS, PATIENCE, await_first_run, sql
from sqlalchemy import text
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine
from sqlalchemy.orm import Session, scoped_session, sessionmaker

IS_OLD = sqlalchemy.__version__.startswith("1.")
ENGINE = sqlalchemy.create_engine("postgresql+psycopg2://" if IS_OLD else "postgresql+psycopg://")
MYSQL_ENGINE = sqlalchemy.create_engine("mysql+pymysql://", connect_args=MYSQL)
ASYNC_URL = "postgresql+asyncpg://" if IS_OLD else "postgresql+psycopg://"
INSERT = "INSERT INTO ledger VALUES (1)"


def as_function(db: Any) -> Callable[[str], object]:
    """On MySQL and MariaDB, `fence` accepts nothing else."""
    if hasattr(db, "cursor"):
        return lambda it: db.cursor().execute(it)
    return lambda it: db.execute(text(it))


class Work:
    """Ignores a rejection, and writes and commits regardless."""

    def __init__(self, leadership: Leadership, fence: str | None) -> None:
        self.leadership, self.fence, self.rejection = leadership, fence, ""

    def write(self, target: Any, insert: Callable[[], object]) -> None:
        try:
            is_mysql = self.fence in MYSQL_SERVERS
            self.leadership.fence(as_function(target) if is_mysql else target, self.fence)
        except Exception as error:
            self.rejection = str(error)
        insert()
        if isinstance(self.leadership, Run):
            self.leadership.complete(target)

    async def awrite(self, target: Any, insert: Callable[[], Awaitable[object]]) -> None:
        try:
            await self.leadership.afence(target, self.fence)
        except Exception as error:
            self.rejection = str(error)
        await insert()
        if isinstance(self.leadership, Run):
            await self.leadership.acomplete(target)


class TerminatedWork(Work):
    """Writes again after a successor's claim has terminated the session, and ignores the errors."""

    ATTEMPTS = 3  # A library may reconnect only after it has reported an error.

    def __init__(self, leadership: Leadership, fence: str, hand_over: Callable[[], None]) -> None:
        super().__init__(leadership, fence)
        self.hand_over, self.failures = hand_over, 0

    def write(self, target: Any, insert: Callable[[], object]) -> None:
        super().write(target, insert)
        self.hand_over()
        for _ in range(self.ATTEMPTS):
            try:
                insert()
            except Exception:
                self.failures += 1

    async def awrite(self, target: Any, insert: Callable[[], Awaitable[object]]) -> None:
        await super().awrite(target, insert)
        await asyncio.to_thread(self.hand_over)
        for _ in range(self.ATTEMPTS):
            try:
                await insert()
            except Exception:
                self.failures += 1


def core(work: Work, engine: Any = ENGINE) -> None:
    with engine.begin() as db:
        work.write(db, lambda: db.execute(text(INSERT)))


def session(work: Work, engine: Any = ENGINE) -> None:
    with Session(engine) as db:
        work.write(db, lambda: db.execute(text(INSERT)))
        db.commit()


def scoped(work: Work, engine: Any = ENGINE) -> None:
    with closing(scoped_session(sessionmaker(engine))) as db:
        work.write(db, lambda: db.execute(text(INSERT)))
        db.commit()


class Ledger(sqlalchemy.orm.declarative_base()):
    __tablename__ = "ledger"
    id = sqlalchemy.Column(sqlalchemy.Integer, primary_key=True)


def several_binds(work: Work) -> None:
    with Session(MYSQL_ENGINE, binds={Ledger: ENGINE}) as db:
        target = db.connection(bind_arguments={"mapper": Ledger})
        ids = itertools.count(1)
        work.write(target, lambda: (db.add(Ledger(id=next(ids))), db.flush()))
        db.commit()


def asynchronous(work: Work, use_session: bool) -> None:
    async def main() -> None:
        engine = create_async_engine(ASYNC_URL)
        try:
            async with AsyncSession(engine) if use_session else engine.connect() as db:
                await work.awrite(db, lambda: db.execute(text(INSERT)))
                await db.commit()
        finally:
            await engine.dispose()

    asyncio.run(main())


def async_driver(work: Work, connect: Callable[[], Any]) -> None:
    async def main() -> None:
        db = await connect()
        try:
            async with db.transaction():
                await work.awrite(db, lambda: db.execute(INSERT))
        finally:
            await db.close()

    asyncio.run(main())


def django(work: Work, alias: str = "default") -> None:
    db = connection if alias == "default" else connections[alias]
    with transaction.atomic(alias):
        work.write(db, lambda: db.cursor().execute(INSERT))


def django_savepoints(work: Work, alias: str = "default") -> None:
    def insert() -> None:
        with transaction.atomic(alias):
            connections[alias].cursor().execute(INSERT)

    with transaction.atomic(alias):
        work.write(connections[alias], insert)


def method(work: Work) -> None:
    with transaction.atomic(), connection.cursor() as cursor:
        work.write(cursor.execute, lambda: cursor.execute(INSERT))


def function(work: Work) -> None:
    with Session(ENGINE) as db, db.begin():
        work.write(
            lambda it: db.execute(text(it.replace(":", r"\:"))), lambda: db.execute(text(INSERT))
        )


def driver(work: Work, connect: Callable[[], Any]) -> None:
    with closing(connect()) as db:
        work.write(db, lambda: db.cursor().execute(INSERT))
        db.commit()


def mysql_layers(alias: str) -> dict[str, Callable[[Work], None]]:
    engine = sqlalchemy.create_engine("mysql+pymysql://", connect_args=MYSQL_SERVERS[alias])
    return {
        "core": partial(core, engine=engine),
        "session": partial(session, engine=engine),
        "scoped": partial(scoped, engine=engine),
        "django": partial(django, alias=alias),
        "django-savepoints": partial(django_savepoints, alias=alias),
        "pymysql": partial(driver, connect=lambda: pymysql.connect(**MYSQL_SERVERS[alias])),
    }


LAYERS: dict[str, dict[str, Callable[[Work], None]]] = {
    "postgres": {
        "core": core,
        "session": session,
        "scoped": scoped,
        "several-binds": several_binds,
        "async-core": partial(asynchronous, use_session=False),
        "async-session": partial(asynchronous, use_session=True),
        "django": django,
        "django-savepoints": django_savepoints,
        "method": method,
        "function": function,
        "raw": partial(driver, connect=ENGINE.raw_connection),
        "psycopg": partial(driver, connect=psycopg.connect),
        "async-psycopg": partial(async_driver, connect=psycopg.AsyncConnection.connect),
    },
    **{alias: mysql_layers(alias) for alias in MYSQL_SERVERS},
}
if importlib.util.find_spec("asyncpg"):
    import asyncpg

    LAYERS["postgres"]["asyncpg"] = partial(async_driver, connect=asyncpg.connect)
if importlib.util.find_spec("psycopg2"):
    import psycopg2

    LAYERS["postgres"]["psycopg2"] = partial(driver, connect=lambda: psycopg2.connect(""))


class DataLayerTest(unittest.TestCase):
    def setUp(self) -> None:
        for database in LAYERS:
            sql("DROP TABLE IF EXISTS ledger", database)
            sql("CREATE TABLE ledger (id int)", database)

    def write_with_each(self, is_stale: bool) -> None:
        with Agent().lead("e", fences=list(LAYERS)) as leadership:
            for database, layers in LAYERS.items():
                if is_stale:  # The lease stays valid, so only the database can reject the write.
                    sql("UPDATE incumbent_fence SET grant_id = '' WHERE scope = 'e'", database)
                for name, layer in layers.items():
                    with self.subTest(f"{name} on {database}"):
                        sql("DELETE FROM ledger", database)
                        work = Work(leadership, database)
                        with suppress(Exception if is_stale else ()):
                            layer(work)
                        self.assertRegex(
                            work.rejection, "token \\d+ is stale" if is_stale else "^$"
                        )
                        self.assertEqual(sql("SELECT * FROM ledger", database), [1][is_stale:])

    def test_commits_a_fenced_write(self) -> None:
        self.write_with_each(is_stale=False)

    def test_rejects_a_stale_write(self) -> None:
        self.write_with_each(is_stale=True)

    def test_commits_nothing_after_a_claim_terminates_the_session(self) -> None:
        for database, layers in LAYERS.items():
            for name, layer in layers.items():
                with self.subTest(f"{name} on {database}"):
                    self.write_after_termination(database, layer)

    def write_after_termination(self, database: str, layer: Callable[[Work], None]) -> None:
        sql("DELETE FROM ledger", database)
        leaders: list[Leadership] = []
        with ExitStack() as leading:

            def elect() -> None:
                leading.close()
                leaders.append(leading.enter_context(Agent().lead("e", fences=[database])))

            elect()
            work = TerminatedWork(leaders[0], database, elect)
            with suppress(Exception):
                layer(work)
            close_stale_connections()  # As after a service or a job.
            self.assertEqual(sql("SELECT * FROM ledger", database), [])
            self.assertEqual((work.rejection, work.failures), ("", work.ATTEMPTS))

            layer(Work(leaders[1], database))
            self.assertEqual(sql("SELECT * FROM ledger", database), [1])

    def test_completes_a_transactional_job(self) -> None:
        agent, jobs = Agent(), {f"{it}-{uuid.uuid4()}": it for it in LAYERS["postgres"]}
        self.addCleanup(agent.stop, PATIENCE)
        for job, name in jobs.items():
            layer = LAYERS["postgres"][name]
            agent.job(
                job,
                cron="*/5 * * * * *",
                zone="UTC",
                database="postgres",
                transactional=True,
                max_attempts=1,
            )(lambda run, layer=layer: layer(Work(run, None)))
        agent.start()
        for job in jobs:
            self.assertEqual(await_first_run(job), "succeeded", job)

    def test_rejects_autocommit_mode(self) -> None:
        with (
            Agent().lead("e", fences=list(LAYERS)) as leadership,
            ENGINE.connect().execution_options(isolation_level="AUTOCOMMIT") as core,
            pymysql.connect(**MYSQL, autocommit=True) as mysql,
        ):
            for it in core, connection:
                self.assertRaisesRegex(Exception, "autocommit", leadership.fence, it, "postgres")
            with self.assertRaisesRegex(pymysql.Error, "transaction"):
                leadership.fence(as_function(mysql), "mysql")

    def test_rejects_what_is_no_transaction(self) -> None:
        engines = ENGINE, create_async_engine(ASYNC_URL), sessionmaker(ENGINE), Session
        with Agent().lead("e", fences=["postgres"]) as leadership:
            for it in *engines, transaction.atomic, transaction.atomic(), ENGINE.begin():
                self.assertRaisesRegex(TypeError, "cannot execute SQL", leadership.fence, it)
            asynchronous = AsyncSession(engines[1])
            self.assertRaisesRegex(TypeError, "afence", leadership.fence, asynchronous)

    def test_rejects_a_function_that_executes_nothing(self) -> None:
        with Agent().lead("e", fences=["postgres"]) as leadership, Session(ENGINE) as db:
            registry = scoped_session(sessionmaker(ENGINE))
            methods = db.begin, db.flush, registry.begin, connection.cursor().mogrify
            for it in *methods, text, partial(db.begin), lambda it: text(it), lambda it: (yield):
                with self.subTest(it):
                    self.assertRaisesRegex(TypeError, "cannot execute SQL", leadership.fence, it)
            asynchronous = AsyncSession(create_async_engine(ASYNC_URL))
            for it in asynchronous.begin, asynchronous.flush, lambda it: asynchronous.begin():
                with self.subTest(it), self.assertRaisesRegex(TypeError, "cannot execute SQL"):
                    asyncio.run(leadership.afence(it))


class SeveralBindsTest(unittest.TestCase):
    """The default bind is on PostgreSQL, and Ledger's on MySQL."""

    WRITES: dict[str, Callable[[Session], object]] = {
        "flush": lambda db: (db.add(Ledger(id=1)), db.flush()),
        "commit": lambda db: (db.add(Ledger(id=1)), db.commit()),
        "insert": lambda db: db.execute(sqlalchemy.insert(Ledger).values(id=1)),
        "table": lambda db: db.execute(Ledger.__table__.delete()),
        "update": lambda db: db.query(Ledger).update({"id": 1}),
        "delete": lambda db: (db.delete(db.get(Ledger, 7)), db.flush()),
        "bulk": lambda db: db.bulk_insert_mappings(Ledger, [{"id": 1}]),
    }

    def setUp(self) -> None:
        for database in "postgres", "mysql":
            sql("DROP TABLE IF EXISTS ledger", database)
            sql("CREATE TABLE ledger (id int)", database)
        sql("INSERT INTO ledger VALUES (7)", "mysql")
        leading = ExitStack()
        self.addCleanup(leading.close)
        self.leadership = leading.enter_context(Agent().lead("e", fences=["postgres", "mysql"]))

    def test_rejects_a_write_through_another_bind(self) -> None:
        class Routing(Session):
            def get_bind(self, mapper: Any = None, clause: Any = None, **_: Any) -> Any:
                return ENGINE if getattr(clause, "text", None) else MYSQL_ENGINE

        sessions = {
            "binds": partial(Session, ENGINE, binds={Ledger: MYSQL_ENGINE}),
            "scoped": lambda: scoped_session(sessionmaker(ENGINE, binds={Ledger: MYSQL_ENGINE})),
            "routing": Routing,
        }
        for kind, name, has_read in itertools.product(sessions, self.WRITES, (False, True)):
            with self.subTest(f"{name} on {kind}, {has_read=}"), closing(sessions[kind]()) as db:
                if has_read:
                    db.query(Ledger).all()
                self.leadership.fence(db, "postgres")
                self.assertRaisesRegex(RuntimeError, "bind that is not", self.WRITES[name], db)
                with suppress(Exception):
                    db.commit()
                self.assertEqual(sql("SELECT * FROM ledger", "mysql"), [7])

    def test_rejects_it_in_an_asynchronous_session(self) -> None:
        async def main() -> None:
            engine, other = create_async_engine(ASYNC_URL), create_async_engine(ASYNC_URL)
            async with AsyncSession(engine, binds={Ledger: other}) as db:
                await self.leadership.afence(db, "postgres")
                db.add(Ledger(id=1))
                with self.assertRaisesRegex(RuntimeError, "bind that is not"):
                    await db.commit()
            for it in engine, other:
                await it.dispose()

        asyncio.run(main())
        self.assertEqual(sql("SELECT * FROM ledger"), [])

    def test_accepts_reads_fenced_binds_and_later_transactions(self) -> None:
        with Session(ENGINE, binds={Ledger: MYSQL_ENGINE}) as db:
            self.leadership.fence(db, "postgres")
            db.execute(sqlalchemy.table("ledger", sqlalchemy.column("id")).insert().values(id=1))
            self.assertEqual(db.query(Ledger).count(), 1)
            db.commit()
            db.add(Ledger(id=9))
            db.commit()
        with MYSQL_ENGINE.connect() as mysql, self.leadership.transaction(mysql, "mysql"):
            with Session(ENGINE, binds={Ledger: mysql}) as db:
                self.leadership.fence(db, "postgres")
                db.add(Ledger(id=8))
                db.commit()
        with Session(ENGINE, binds={Ledger: sqlalchemy.create_engine(ENGINE.url)}) as db:
            self.leadership.fence(db, "postgres")
            self.leadership.fence(db.connection(bind_arguments={"mapper": Ledger}), "postgres")
            db.add(Ledger(id=3))
            db.commit()
        with Session(ENGINE) as db:
            self.leadership.fence(db, "postgres")
            with db.begin_nested():
                db.add(Ledger(id=2))
            db.commit()
        self.assertEqual(sql("SELECT * FROM ledger ORDER BY id"), [1, 2, 3])
        self.assertEqual(sql("SELECT * FROM ledger ORDER BY id", "mysql"), [7, 8, 9])
