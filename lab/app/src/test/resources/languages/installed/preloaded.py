"""Leads before gunicorn forks. Each worker inherits that loop, and then campaigns by itself."""

from gevent import monkey

monkey.patch_all()

import os
import threading

import psycopg2
from incumbent import Agent, Leadership

agent = Agent()
leads = threading.Event()


@agent.service("ship")
def ship(leadership: Leadership) -> None:
    leads.set()
    while not leadership.should_stop(wait=0.2):
        with psycopg2.connect("dbname=shop") as db:
            db.cursor().execute("INSERT INTO done VALUES (%s, %s)", [os.getpid(), leadership.token])
    if os.getpid() != master:
        agent.start()


def application(*_: object) -> None:
    raise NotImplementedError


master = os.getpid()
agent.start()
leads.wait()
