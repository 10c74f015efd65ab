"""For uWSGI only. With --lazy-apps, each worker imports this and becomes a candidate."""

from django.core.wsgi import get_wsgi_application

application = get_wsgi_application()

from shop.tasks import agent  # Models can be imported only now.

agent.start()  # It stops when the worker exits.
