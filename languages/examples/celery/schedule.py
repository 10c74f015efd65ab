"""Replaces `celery beat`. Any number of copies can run."""

from incumbent import Agent, Run

from tasks import invoice

agent = Agent(shutdown_timeout=20)


@agent.job("invoice", cron="0 2 * * *", zone="UTC", timeout=60, max_attempts=5)
def enqueue(run: Run) -> None:
    invoice.apply_async(task_id=run.idempotency_key)


if __name__ == "__main__":
    agent.run()
