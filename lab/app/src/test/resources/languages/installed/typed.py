"""For mypy --strict, which also reports an `ignore` that is not needed."""

import sqlite3

from incumbent import Agent, FakeLeadership, FakeRun, Run


@Agent().job("invoice")
def invoice(run: Run) -> int:
    run.fence(sqlite3.connect("").cursor())
    run.fence("no cursor")  # type: ignore[arg-type]
    with run.transaction(sqlite3.connect(":memory:")):
        return run.scheduled_for.year


year: int = invoice(FakeRun())
invoice(FakeLeadership())  # type: ignore[arg-type]
