"""Each worker is a candidate. The master never is, even with --preload."""

wsgi_app = "django.core.wsgi:get_wsgi_application()"


def post_worker_init(worker: object) -> None:
    from shop.tasks import agent

    agent.start()  # It stops when the worker exits.
