"""The scenario's application: app.py URL NAME MODE. See ClientPrograms for its output."""

import subprocess
import sys
import time

import incumbent

url, name, mode = sys.argv[1:]
agent = incumbent.Agent(url)


def write(leadership):
    call = time.monotonic_ns()
    command = ["sh", "write.sh", str(leadership.token), leadership.grant, f"{name}-{call}"]
    code = subprocess.call(command)
    print("write", leadership.token, call, time.monotonic_ns(), code, flush=True)


if mode == "basics":
    try:
        with agent.lead(" "):
            pass
    except incumbent.AgentError as error:
        print("rejected", error.status)
    with agent.lead("a/" + name, metadata="here") as leadership:
        print("leader", agent.leader("a/" + name, 0)["metadata"])
        wall = time.time
        for shift in (0, -3600, 3600, 0):
            time.time = lambda: wall() + shift
            print("stop", str(leadership.should_stop()).lower())
    print("vacant", str(agent.leader("a/" + name, leadership.token) is None).lower())
    sys.exit()

if mode == "preferred":
    with agent.lead(name, priority=1, prefer_after=0.5, prefer_interval=1):
        print("leads")
    sys.exit()

if mode == "careless":
    incumbent.Leadership.remaining = lambda self: 0 if self._lost else 60

while True:
    with agent.lead("ledger", name=name, fences=["db"]) as leadership:
        while True:
            call = time.monotonic_ns()
            if leadership.should_stop():
                break
            print("valid", leadership.token, call, time.monotonic_ns(), flush=True)
            write(leadership)
            leadership.should_stop(wait=0.2)
        write(leadership)
        print("stopped", leadership.token, flush=True)
