from django.db import connection
from incumbent import Agent, Leadership, Run

from shop.models import Shipment

agent = Agent(shutdown_timeout=20)


@agent.service("ship", fences=["db"])
def ship(leadership: Leadership) -> None:
    while not leadership.should_stop(wait=1):
        with leadership.transaction(connection):
            Shipment.objects.filter(state="packed").update(state="shipped")


@agent.job("invoice", cron="0 2 * * *", zone="UTC", transactional=True, timeout=3600)
def invoice(run: Run) -> None:
    with run.transaction(connection):
        Shipment.objects.filter(state="shipped").update(state="invoiced")
        run.complete(connection)
