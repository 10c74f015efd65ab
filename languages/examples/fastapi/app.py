"""Accepts shipments on every replica, and ships them on the leader."""

from fastapi import FastAPI
from incumbent import Agent, Leadership, Run
from psycopg import AsyncConnection

# Without these limits, the work can hang for hours after a database failover.
LIMITS = "connect_timeout=10 keepalives_idle=10 keepalives_interval=5 tcp_user_timeout=30000"
DATABASE = f"dbname=shop {LIMITS}"

agent = Agent(shutdown_timeout=20)
# If your application has a lifespan function, write `async with agent: yield` in it instead.
app = FastAPI(on_startup=[agent.start], on_shutdown=[agent.astop])


@agent.service("ship", fences=["db"])
async def ship(leadership: Leadership) -> None:
    while not await leadership.ashould_stop(wait=1):
        async with await AsyncConnection.connect(DATABASE) as db, leadership.transaction(db):
            await db.execute("UPDATE shipment SET state = 'shipped' WHERE state = 'packed'")


@agent.job("invoice", cron="0 2 * * *", zone="UTC", transactional=True, timeout=3600)
async def invoice(run: Run) -> None:
    async with await AsyncConnection.connect(DATABASE) as db, run.transaction(db):
        await db.execute("UPDATE shipment SET state = 'invoiced' WHERE state = 'shipped'")
        await run.acomplete(db)


@app.post("/shipments", status_code=201)
async def pack() -> None:
    async with await AsyncConnection.connect(DATABASE) as db:
        await db.execute("INSERT INTO shipment (state) VALUES ('packed')")
