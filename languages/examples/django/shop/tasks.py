from collections.abc import Iterator
from contextlib import contextmanager

from django.db import connection, transaction
from django.db.backends.utils import CursorWrapper
from incumbent import Agent, Leadership, Run

from shop.models import Shipment

agent = Agent()


@contextmanager
def fenced(leadership: Leadership) -> Iterator[CursorWrapper]:
    try:
        with transaction.atomic(), connection.cursor() as cursor:
            leadership.fence(cursor)
            yield cursor
    finally:
        # Django replaces a broken connection only between requests, and this thread has none.
        if not connection.in_atomic_block:
            connection.close()


@agent.service("ship", fences=["db"])
def ship(leadership: Leadership) -> None:
    while not leadership.should_stop(wait=1):
        with fenced(leadership):
            Shipment.objects.filter(state="packed").update(state="shipped")


@agent.job("invoice", cron="0 2 * * *", zone="UTC", transactional=True, timeout=3600)
def invoice(run: Run) -> None:
    with fenced(run) as cursor:
        Shipment.objects.filter(state="shipped").update(state="invoiced")
        run.complete(cursor)
