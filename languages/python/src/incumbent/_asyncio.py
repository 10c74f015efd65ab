"""Runs `async def` functions on an event loop, for the supervisor's threads."""

from __future__ import annotations

import asyncio
import inspect
import logging
import math
import sys
import threading
import time
import traceback
from collections.abc import Awaitable, Callable
from contextlib import suppress

from ._common import RETRY_SECONDS
from ._errors import TaskCancelledError
from ._leadership import Leadership
from ._log import log

_STALL_SECONDS = 60.0
_STALL_FRAMES = 5
_STALLED = "The event loop has not answered for a minute. See the application's log."


class LoopProbe:
    """Detects a hung event loop, whose work keeps leading because nothing can stop it."""

    def __init__(self, loop: asyncio.AbstractEventLoop, label: str) -> None:
        self._loop = loop
        self._label = label
        self._asked: float | None = None  # None once the loop has answered.
        self._thread = 0  # The loop's, once it has answered.
        self._is_logged = False

    def find_stall(self) -> str:
        """Returns the problem, if any, and logs its start and its end. Call it regularly."""
        if (asked := self._asked) is None:
            self._asked = time.monotonic()
            with suppress(RuntimeError):  # The loop is closed.
                self._loop.call_soon_threadsafe(self._answer)
        is_stalled = asked is not None and time.monotonic() - asked >= _STALL_SECONDS
        if is_stalled and not self._is_logged:
            frame = sys._current_frames().get(self._thread)
            log(
                logging.ERROR,
                "the event loop of the %s has not answered for a minute, and no standby can take "
                "over. Move blocking code to a plain `def` or a thread, or restart this process.%s",
                self._label,
                "\n" + "".join(traceback.format_stack(frame, _STALL_FRAMES)) if frame else "",
            )
        elif self._is_logged and not is_stalled:
            log(logging.WARNING, "the event loop of the %s answers again", self._label)
        self._is_logged = is_stalled
        return _STALLED if is_stalled else ""

    def _answer(self) -> None:
        self._thread = threading.get_ident()
        self._asked = None


async def drive(
    work: Awaitable[object],
    leadership: Leadership,
    cancel_after: float,
    may_finish: Callable[[], bool],
) -> BaseException | None:
    """Awaits the work. Its error is returned, because a SystemExit would stop the event loop.

    After a stop, `cancel_after` counts from when `may_finish` is false.
    """
    task = asyncio.current_task()

    async def cancel_when_due() -> None:
        await leadership._await_stop(math.inf)
        while may_finish() and (left := leadership.remaining()) > 0:
            await asyncio.sleep(min(left, RETRY_SECONDS))
        end = time.monotonic() + cancel_after
        while (left := min(leadership.remaining(), end - time.monotonic())) > 0:
            await asyncio.sleep(min(left, RETRY_SECONDS))
        if task:
            task.cancel()

    watcher = asyncio.create_task(cancel_when_due())
    try:
        leadership._require_valid()  # The event loop may have been busy.
        await work
        return None
    except asyncio.CancelledError:
        return TaskCancelledError("The task was cancelled.")
    except (Exception, SystemExit) as error:  # noqa: BLE001
        return error
    finally:
        watcher.cancel()
        if inspect.iscoroutine(work):
            work.close()


def running_loop() -> asyncio.AbstractEventLoop | None:
    with suppress(RuntimeError):
        return asyncio.get_running_loop()
    return None


def start_loop() -> asyncio.AbstractEventLoop:
    loop = asyncio.new_event_loop()

    def run() -> None:
        loop.run_forever()
        loop.close()

    try:
        threading.Thread(target=run, name="incumbent", daemon=True).start()
    except RuntimeError:
        loop.close()
        raise
    return loop
