"""Runs `async def` functions on an event loop, for the supervisor's threads."""

from __future__ import annotations

import asyncio
import inspect
import math
import threading
import time
from collections.abc import Awaitable, Callable
from contextlib import suppress

from ._common import RETRY_SECONDS
from ._errors import StoppedError
from ._leadership import Leadership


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
        return StoppedError("The task was cancelled.")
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
