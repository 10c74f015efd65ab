"""The job of ClientJobFaultsTest."""

import sys
import time
from contextlib import suppress
from pathlib import Path

import psycopg
from incumbent import Agent, Run

agent = Agent()


def hold(point: str) -> None:
    with suppress(FileNotFoundError):
        held = Path(point).rename(sys.argv[1])
        while held.exists():
            time.sleep(0.02)


@agent.job(
    "tick",
    cron="*/2 * * * * *",
    zone="UTC",
    transactional=True,
    catch_up=1000,
    backoff=0.1,
)
def tick(run: Run) -> None:
    with psycopg.connect() as db:
        run.fence(db)
        db.execute("INSERT INTO tick (due) VALUES (%s)", [run.scheduled_for])
        hold("written")
        run.complete(db)
        hold("completed")
    hold("committed")


agent.run()
