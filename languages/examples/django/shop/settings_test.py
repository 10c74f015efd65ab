from shop.settings import *
from shop.settings import DATABASES

# Fixtures, and the TRUNCATE after each TransactionTestCase, write without being the leader.
DATABASES["default"]["OPTIONS"]["options"] = "-c incumbent.bypass=on"
