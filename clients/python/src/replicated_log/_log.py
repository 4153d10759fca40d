"""The client that blocks."""

import inspect
import os
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from datetime import datetime
from typing import Any, Literal, cast

import httpx

from . import _settings
from ._calls import Calls, Start, Where, WriteConcern, filter_of
from ._consumer import Consumer, Options
from ._nodes import Nodes
from ._steps import Call, Emit, Pause, Send, Step, Steps, Stopped, T, WrongFunctionError
from ._types import Appended, Delivery, Entry


class Log:
    """A client of the nodes at these URLs. Make one, and share it between threads.

    `timeout` is the time in seconds for which a request is repeated.
    """

    def __init__(
        self,
        urls: str | Sequence[str],
        *,
        ca_file: str | os.PathLike[str] | None = None,
        token: str | None = None,
        token_file: str | os.PathLike[str] | None = None,
        timeout: float = 30,
    ) -> None:
        self._calls = Calls(Nodes(urls, token, token_file), timeout)
        self._http = _settings.PerProcess(httpx.HTTPTransport, ca_file)

    @classmethod
    def from_env(cls, *, timeout: float = 30) -> "Log":
        """Reads REPLICATEDLOG_URL, REPLICATEDLOG_CACERT, and REPLICATEDLOG_TOKEN_FILE or REPLICATEDLOG_TOKEN."""
        return cls(**_settings.from_env(), timeout=timeout)

    def append(
        self,
        stream: str,
        value: object,
        *,
        key: str | None = None,
        expect: Mapping[str, int | None] | None = None,
        w: WriteConcern | None = None,
        timeout: float | None = None,
    ) -> Appended:
        """Stores a text as it is, and any other value as JSON. See `append_all` for the options."""
        return self.append_all({stream: [value]}, key=key, expect=expect, w=w, timeout=timeout)

    def append_all(
        self,
        values: Mapping[str, Iterable[object]],
        *,
        key: str | None = None,
        expect: Mapping[str, int | None] | None = None,
        w: WriteConcern | None = None,
        timeout: float | None = None,
    ) -> Appended:
        """Stores the values of each stream: all of them once, or none.

        With the same `key`, a later call stores nothing either. `expect` says for some streams that they have no entry from an
        offset on, or with None that they are empty; otherwise the call raises ConflictError.
        """
        return self._run(self._calls.append(values, self._calls.deadline(timeout), key=key, expect=expect, w=w))

    def read(
        self,
        streams: str | None = None,
        *,
        start: Start = 0,
        since: datetime | None = None,
        until: datetime | None = None,
        log_id: str = "",
        where: Where | None = None,
        contains: str | Sequence[str] | None = None,
        by: str | None = None,
        ignore_case: bool = False,
    ) -> Iterator[Entry]:
        """Yields the entries of a stream, of a prefix like "order-*", or of the whole log, up to the present end.

        Raises TrimmedError if entries from `start` on are trimmed; "oldest" accepts that. To continue later, pass the last
        entry's `offset + 1` and its `log_id`. An erased entry keeps its place, and its `data` raises ErasedError.

        The node can select entries: by values in their JSON, as in `where={"customer.id": 17}`, by texts that they contain, or
        by their writer. Such a filter leaves erased entries out.
        """
        selected = filter_of(where, contains, by, ignore_case)
        return self._entries(self._calls.read(streams, selected, start, since, until, log_id))

    def read_newest(
        self,
        streams: str | None = None,
        limit: int | None = None,
        *,
        start: int | None = None,
        until: datetime | None = None,
        where: Where | None = None,
        contains: str | Sequence[str] | None = None,
        by: str | None = None,
        ignore_case: bool = False,
    ) -> Iterator[Entry]:
        """Yields up to `limit` entries, the newest first: from the end, from the offset `start`, or from before a time."""
        selected = filter_of(where, contains, by, ignore_case)
        return self._entries(self._calls.read_newest(streams, selected, limit, start, until))

    def follow(
        self,
        streams: str | None = None,
        *,
        start: Start = 0,
        since: datetime | None = None,
        log_id: str = "",
        erasures: bool = False,
        where: Where | None = None,
        contains: str | Sequence[str] | None = None,
        by: str | None = None,
        ignore_case: bool = False,
        stop: threading.Event | None = None,
    ) -> Iterator[Entry]:
        """As `read`, and then yields each new entry until `stop` is set. It waits through outages of the log.

        With `erasures`, the erasures that select these streams come in order with the entries.
        """
        selected = filter_of(where, contains, by, ignore_case)
        steps = self._calls.follow(streams, selected, start, since, log_id, erasures, self._is_stopped(stop))
        return self._entries(steps, self._is_stopped(stop))

    def decide(
        self,
        stream: str,
        decision: Callable[[list[Entry]], Iterable[object] | None],
        *,
        timeout: float | None = None,
    ) -> Appended | None:
        """Reads a stream, and appends the values that `decision` returns, unless another writer was faster. Then it starts again.

        Returns None if there is nothing to append. Raises TrimmedError or ErasedError if the stream has lost entries.
        """
        return self._run(self._calls.decide(stream, decision, self._calls.deadline(timeout)))

    def consume(
        self,
        name: str,
        streams: str,
        handler: Callable[[Delivery], object],
        *,
        attempts: int | None = None,
        lease: float = 15,
        pause_after: int | None = None,
        start: Literal["oldest", "end"] = "oldest",
        erasures: bool = False,
        stop: threading.Event | None = None,
    ) -> None:
        """Calls the handler for each entry, in order and at least once, until `stop` is set or Ctrl-C comes.

        If the handler raises, the entry is repeated; after `attempts` it is set aside. Of all instances with one name, one is
        active. Another one takes over once that has been silent for `lease` seconds. After `pause_after` entries in a row are
        set aside, further failures count as an outage. A consumer without a position begins at `start`.
        With `erasures`, the handler also gets the erasures of these streams, and none of those is set aside.
        """
        if inspect.iscoroutinefunction(handler):
            raise TypeError("An async function needs AsyncLog")
        options = Options(attempts, lease, pause_after, start, erasures)
        self._run(Consumer(self._calls, name, streams, handler, options, self._is_stopped(stop)).run())

    def close(self) -> None:
        """Closes the connections. Stop consumers first, so that they can release their names."""
        self._calls.nodes.is_closed = True
        self._http.get().close()

    def __enter__(self) -> "Log":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _is_stopped(self, stop: threading.Event | None) -> Callable[[], bool]:
        return lambda: self._calls.nodes.is_closed or stop is not None and stop.is_set()

    def _entries(self, steps: Steps[None], is_stopped: Callable[[], bool] = bool) -> Iterator[Entry]:
        with suppress(Stopped):
            while isinstance(step := self._advance(steps), Emit):
                for entry in step.entries:
                    if is_stopped():
                        return
                    yield entry

    def _run(self, steps: Steps[T]) -> T:
        return cast(T, self._advance(steps))

    def _advance(self, steps: Steps[T]) -> T | Emit:
        """Carries steps out until they end, or have entries for the caller."""
        resume: Callable[[Any], Step] = steps.send
        result: Any = None
        while True:
            try:
                step = resume(result)
            except StopIteration as end:
                return cast(T, end.value)
            if isinstance(step, Emit):
                return step
            try:
                resume, result = steps.send, self._carry_out(step)
            except BaseException as error:
                resume, result = steps.throw, error

    def _carry_out(self, step: Send | Pause | Call) -> Any:
        if isinstance(step, Pause):
            return time.sleep(max(0, step.seconds))
        if isinstance(step, Call):
            return self._call(step)
        response = self._http.get().handle_request(step.request)
        try:
            _settings.send_at_once(response)
            response.read()
        finally:
            response.close()
        return response

    def _call(self, call: Call) -> Any:
        """The function runs on the caller's thread, where its database connection and Ctrl-C are."""
        done = threading.Event()

        def meanwhile() -> None:
            while call.meanwhile is not None and not done.wait(call.seconds):
                self._run(call.meanwhile())

        beside = threading.Thread(target=meanwhile, name="replicated-log-lease", daemon=True)
        beside.start()
        try:
            result = call.function(call.argument)
        finally:
            done.set()
            beside.join()
        if inspect.iscoroutine(result):  # or the entry would count as handled
            result.close()
            raise WrongFunctionError("An async function needs AsyncLog")
        return result
