from django.http import HttpRequest, HttpResponse
from django.urls import path
from django.views.decorators.http import require_POST

from shop.models import Shipment


def pack(request: HttpRequest) -> HttpResponse:
    Shipment.objects.create()
    return HttpResponse(status=201)


urlpatterns = [path("shipments", require_POST(pack))]
