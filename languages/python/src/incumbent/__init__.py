"""Leader election with fencing tokens, and scheduled jobs, through `incumbent agent`.

It needs only Python 3.10 or later. See docs/guides/other-languages.md.
"""

from ._agent import Agent
from ._errors import AgentError, StoppedError
from ._fakes import FakeLeadership, FakeRun
from ._leadership import Leadership, Run

__version__ = "0.14.0"
__all__ = ["Agent", "AgentError", "FakeLeadership", "FakeRun", "Leadership", "Run", "StoppedError"]

# Pickles, tracebacks and recorded errors name these types without their private modules.
for _name in __all__:
    globals()[_name].__module__ = __name__
