"""What the other modules share."""

import logging
from typing import Any

LOG = logging.getLogger("incumbent")

RETRY_SECONDS = 0.25
# How long work may ignore a stop before it counts as hung.
HUNG_SECONDS = 5.0

Json = dict[str, Any]
