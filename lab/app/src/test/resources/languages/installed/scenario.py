"""The application of ClientScenariosTest. Arguments: the job, its behaviour, its timeout."""

import asyncio
import ctypes
import sys
from pathlib import Path

import psycopg
from incumbent import Agent, Leadership, Run

job, behaviour, timeout = sys.argv[1:]
agent = Agent(shutdown_timeout=120)


async def work(run: Run) -> None:
    print("started", file=sys.stderr, flush=True)
    if behaviour == "block":
        ctypes.PyDLL(None).sleep(6)  # It keeps the GIL.
    elif behaviour == "fail":
        raise RuntimeError("no invoice") from OSError("disk on fire")
    elif behaviour == "idle":
        with psycopg.connect() as db:
            run.fence(db)
            await asyncio.sleep(6)
            run.complete(db)
    else:
        while not Path(job + ".end").exists():
            await asyncio.sleep(0.05)


def serve(leadership: Leadership) -> None:
    print("serving", file=sys.stderr, flush=True)
    leadership.should_stop(3600)


if behaviour == "serve":
    agent.service(job, fences=["db"])(serve)
else:
    agent.job(job, transactional=behaviour == "idle", timeout=int(timeout))(work)

agent.run()
