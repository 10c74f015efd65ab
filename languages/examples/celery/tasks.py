"""Run with `celery -A tasks worker`, and set CELERY_BROKER_URL."""

import psycopg
from celery import Celery

app = Celery()


@app.task
def invoice() -> None:
    """A second delivery finds nothing left to do."""
    with psycopg.connect("dbname=shop connect_timeout=10") as db:
        db.execute("UPDATE shipment SET state = 'invoiced' WHERE state = 'shipped'")
