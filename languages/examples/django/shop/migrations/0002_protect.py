"""Creates the fence's table and protects `shipment`, also in the test database.

docs/guides/python-frameworks.md has the commands that print protect.sql.
"""

from pathlib import Path

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = (("shop", "0001_initial"),)
    operations = (migrations.RunSQL([Path(__file__).with_name("protect.sql").read_text()]),)
