"""The Python worker of AgentSoakTest."""

import gc
import sys
import threading
import urllib.parse

from incumbent import Agent, Leadership, Run

agent = Agent()
runs: int = 0


def serve(leadership: Leadership) -> None:
    while not leadership.should_stop(wait=0.2):
        pass


@agent.job("python")
def job(run: Run) -> None:
    global runs
    runs += 1


def measure() -> str:
    sys._clear_type_cache()  # it keeps the names of attributes that were looked up
    urllib.parse.clear_cache()  # type: ignore[attr-defined]  # it keeps the last 128 URLs
    gc.collect()
    return f"{sys.getallocatedblocks()} {threading.active_count()}"


agent.service("python")(serve)
agent.service("shared")(serve)
agent.start()
for request in sys.stdin:
    print(runs if request == "runs\n" else measure(), flush=True)
