"""The life cycle of the process: signals, its exit, uWSGI and multiprocessing."""

from __future__ import annotations

import atexit
import importlib
import math
import os
import signal
import sys
import threading
import time
import traceback
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Any

from ._common import LOG

_SAME_SIGNAL_SECONDS = 1.0

MISSING_MAIN_GUARD = (
    "multiprocessing is importing the main script in a child process, which must not campaign. "
    'Call the agent under `if __name__ == "__main__":`.'
)


def is_reimporting_main() -> bool:
    """The start methods `spawn` and `forkserver` run the main script again, under this name."""
    return any(
        frame.f_code.co_name == "<module>" and frame.f_globals.get("__name__") == "__mp_main__"
        for frame, _ in traceback.walk_stack(sys._getframe())
    )


def check_uwsgi() -> None:
    """Raises RuntimeError if uWSGI would never let a background thread run."""
    uwsgi: Any = sys.modules.get("uwsgi")
    # A mule runs its own script, and gevent's threads are greenlets.
    if not hasattr(uwsgi, "has_threads") or uwsgi.mule_id() or _has_green_threads():
        return
    if not uwsgi.has_threads:
        raise RuntimeError(
            "uWSGI has disabled Python's threads, so no service or job would run. "
            "Start uWSGI with --enable-threads."
        )
    if uwsgi.masterpid() == os.getpid():
        LOG.warning(
            "incumbent: the work runs in uWSGI's master, which does not wait for it at shutdown. "
            "Start uWSGI with --lazy-apps, or call start after the fork."
        )


def _has_green_threads() -> bool:
    monkey = sys.modules.get("gevent.monkey")
    return bool(monkey and monkey.is_module_patched("threading"))


def at_exit(stop: Callable[[], None]) -> None:
    """Calls `stop` when the interpreter exits, possibly twice.

    Before `atexit`, Python shuts down all executors and waits for their threads. Work could then
    use neither `asyncio.to_thread` nor a pool, and work in a pool would never be asked to stop.
    A child of `multiprocessing` may not run `atexit` at all.
    """

    def stop_unless_the_program_continues() -> None:
        if not any(map(_keeps_the_program_running, threading.enumerate())):
            stop()

    atexit.register(stop)
    with suppress(ImportError, AttributeError, RuntimeError):
        # These register their hooks on import, and the last hook runs first.
        importlib.import_module("concurrent.futures.thread")
        importlib.import_module("concurrent.futures.process")
        threading._register_atexit(stop_unless_the_program_continues)  # type: ignore[attr-defined]


def _keeps_the_program_running(thread: threading.Thread) -> bool:
    """An executor's thread is not a daemon, but ends with the main thread if it is idle."""
    if thread.daemon or thread is threading.main_thread():
        return False
    frame = sys._current_frames().get(thread.ident or 0)
    place = frame and (frame.f_globals.get("__name__"), frame.f_code.co_name)
    return place != ("concurrent.futures.thread", "_worker")


@contextmanager
def stop_on_signal(stop: Callable[[], None]) -> Iterator[Callable[[], None]]:
    """Calls `stop` at the first SIGTERM or SIGINT, and ignores both for a second.

    A signal to a process group arrives twice if a launcher also forwards it. Call the yielded
    function regularly: it restores the default action, which works even while the GIL is held.
    """
    ignore_until = math.inf
    pid = os.getpid()
    previous: dict[int, Any] = {}

    def restore() -> None:
        for number, handler in previous.items():
            signal.signal(number, handler or signal.SIG_DFL)

    def restore_if_due() -> None:
        if time.monotonic() >= ignore_until:
            restore()

    def handle(number: int, _: object) -> None:
        nonlocal ignore_until
        # A forked child inherits the handler.
        if pid != os.getpid() or time.monotonic() >= ignore_until:
            restore()
            signal.raise_signal(number)
        elif ignore_until == math.inf:
            ignore_until = time.monotonic() + _SAME_SIGNAL_SECONDS
            stop()

    if threading.current_thread() is threading.main_thread():
        for number in signal.SIGTERM, signal.SIGINT:
            previous[number] = signal.signal(number, handle)
    try:
        yield restore_if_due
    finally:
        restore()
