"""A data migration is not the leader, so it bypasses the protection for its transaction."""

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = (("shop", "0002_protect"),)
    operations = (
        migrations.RunSQL("SET LOCAL incumbent.bypass = on"),
        migrations.RunSQL("UPDATE shipment SET state = 'packed' WHERE state = 'new'"),
    )
