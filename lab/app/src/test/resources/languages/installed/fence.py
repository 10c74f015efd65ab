"""fence.py MYSQL_USER MYSQL_PASSWORD MYSQL_PORT. See ClientPackageTest for its output."""

import asyncio
import sys
from typing import Any

import asyncpg
import psycopg
import psycopg2
import pymysql
from incumbent import Agent

STEPS = ["SELECT 1"], ["BEGIN"], ["UPDATE incumbent_fence SET grant_id = ''", "BEGIN"]
ERRORS = psycopg.Error, psycopg2.Error, asyncpg.PostgresError, pymysql.Error


def code(error: Exception) -> object:
    return getattr(error, "sqlstate", getattr(error, "pgcode", error.args[0]))


async def check(driver: str, cursor: Any, fence: str = "postgres") -> None:
    async def execute(statement: str) -> None:
        result = cursor.execute(statement)
        if driver == "asyncpg":
            await result

    results = []
    with Agent().lead("e", fences=["postgres", "mysql"]) as leadership:
        for step in STEPS:
            for statement in step:
                await execute(statement)
            try:
                if driver == "asyncpg":
                    await leadership.afence(cursor, fence)
                else:
                    leadership.fence(cursor.execute if fence == "mysql" else cursor, fence)
                results.append("ok")
            except ERRORS as error:
                results.append(code(error))
            if step is STEPS[-1]:
                try:
                    await execute("DELETE FROM incumbent_fence")
                except ERRORS as error:
                    results.append(code(error))
            await execute("ROLLBACK")
    print(driver, *results)


async def main(user: str, password: str, port: str) -> None:
    await check("psycopg", psycopg.connect(autocommit=True))
    postgres = psycopg2.connect("")
    postgres.autocommit = True
    await check("psycopg2", postgres.cursor())
    await check("asyncpg", await asyncpg.connect())
    mysql = pymysql.connect(
        host="127.0.0.1", port=int(port), user=user, password=password, autocommit=True
    )
    mysql.select_db("elections")
    await check("pymysql", mysql.cursor(), "mysql")


asyncio.run(main(*sys.argv[1:]))
