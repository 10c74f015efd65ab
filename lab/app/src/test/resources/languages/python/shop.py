"""What the tests of PythonLibrariesTest share. The environment names the servers."""

import os
import time
from collections.abc import Callable
from typing import Any

import django
import psycopg
import pymysql
from django.conf import settings

PATIENCE = 120
MYSQL: dict[str, Any] = {
    "host": "127.0.0.1",
    "port": int(os.environ["MYSQL_PORT"]),
    "user": os.environ["MYSQL_USER"],
    "password": os.environ["MYSQL_PASSWORD"],
    "database": "elections",
}
MYSQL_SERVERS = {"mysql": MYSQL, "mariadb": MYSQL | {"port": int(os.environ["MARIADB_PORT"])}}

pymysql.install_as_MySQLdb()
settings.configure(
    DATABASES={
        alias: {"ENGINE": "django.db.backends.postgresql", "NAME": "postgres", "CONN_MAX_AGE": age}
        for alias, age in (("default", 0), ("persistent", None))
    }
    | {
        alias: {"ENGINE": "django.db.backends.mysql", "OPTIONS": server}
        for alias, server in MYSQL_SERVERS.items()
    }
)
django.setup()


def sql(statement: str, database: str = "postgres") -> list[Any]:
    """Commits a statement on a connection of its own, and returns its first column."""
    server = MYSQL_SERVERS.get(database)
    connection: Any = pymysql.connect(**server) if server else psycopg.connect()
    with connection, connection.cursor() as cursor:
        cursor.execute(statement)
        rows = [row[0] for row in cursor.fetchall()] if cursor.description else []
        connection.commit()
        return rows


def until(condition: Callable[[], object]) -> None:
    end = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < end, "timed out"
        time.sleep(0.1)


def await_first_run(job: str) -> str:
    """Returns the state in which it has ended. A busy machine can miss earlier instants."""
    ended = "state IN ('succeeded', 'failed', 'unknown')"
    query = f"SELECT state FROM incumbent_job WHERE job = '{job}' AND {ended} ORDER BY run"
    until(lambda: sql("SELECT to_regclass('incumbent_job')")[0])
    until(lambda: sql(query))
    return str(sql(query)[0])
