"""Runs the service and the job in a process of their own, which no web server recycles."""

import django

if __name__ == "__main__":
    django.setup()

    from shop.tasks import agent

    agent.run()
