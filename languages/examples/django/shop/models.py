from django.db import models


class Shipment(models.Model):
    state = models.TextField(default="packed")

    class Meta:
        db_table = "shipment"
