"""Renews a consumer's lease while its handler runs."""

import threading
from collections.abc import Callable
from typing import Any

from ._nodes import LOGGER
from ._steps import Call, Steps


class LeaseThread:
    """One thread for all calls of one consumer, because starting a thread takes far longer than reading an entry."""

    def __init__(self, run: Callable[[Steps[None]], None]) -> None:
        self._run = run
        self._meanwhile: Callable[[], Steps[None]] | None = None  # set while the handler runs
        self._renewing = threading.Lock()
        self._closed = threading.Event()
        self._thread: threading.Thread | None = None

    def call(self, call: Call) -> Any:
        """Calls the function on the caller's thread, where its database connection and Ctrl-C are."""
        if self._thread is None:
            thread = threading.Thread(target=self._renew, args=(call.seconds,), name="replicated-log-lease", daemon=True)
            thread.start()
            self._thread = thread
        try:
            self._meanwhile = call.meanwhile
            return call.function(call.argument)
        finally:
            self._meanwhile = None
            try:
                with self._renewing:  # the consumer is not thread-safe, so it waits for a renewal in flight
                    pass
            except BaseException:  # after Ctrl-C, the release must follow that renewal too
                self.close()
                raise

    def _renew(self, seconds: float) -> None:
        while not self._closed.wait(seconds):
            with self._renewing:
                try:
                    if (meanwhile := self._meanwhile) is not None:
                        self._run(meanwhile())
                except Exception:  # later calls still need this thread
                    LOGGER.exception("A consumer could not renew its lease")

    def close(self) -> None:
        self._closed.set()
        if self._thread is not None:
            self._thread.join()
