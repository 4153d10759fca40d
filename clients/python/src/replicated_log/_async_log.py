"""The client that runs in asyncio."""

import asyncio
import os
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from datetime import datetime
from typing import Any, Literal, TypeAlias
from uuid import UUID

from . import _settings
from ._appends import Pending
from ._calls import Calls, Start, Where, WriteConcern, filter_of, one_stream, streams_with
from ._consumer import Consumer, Options
from ._decisions import Decision
from ._eager import Later, eager
from ._event_loop import EventLoop, Ticket
from ._nodes import Nodes
from ._steps import Emit, Steps, Stopped, T
from ._types import Appended, Delivery, Entry, Erased, StreamInfo
from ._values import ToJson
from ._witness import Witness

Decided: TypeAlias = T | None | Awaitable[T | None]


class AsyncLog:
    """A client of the nodes at these URLs. Make one, and share it, also between event loops. Handlers may be async.

    `timeout` is the time in seconds for which a request is repeated. `token` may be a function, which is called for each request.
    `to_json` turns a value that the client cannot store into one that it can.
    """

    def __init__(
        self,
        urls: str | Sequence[str],
        *,
        ca_file: str | os.PathLike[str] | None = None,
        token: str | Callable[[], str] | None = None,
        token_file: str | os.PathLike[str] | None = None,
        timeout: float = 30,
        to_json: ToJson | None = None,
    ) -> None:
        self._calls = Calls(Nodes(urls, token, token_file), timeout, to_json)
        self._options = _settings.transport(ca_file)
        self._loops: dict[tuple[int, asyncio.AbstractEventLoop], EventLoop] = {}

    @classmethod
    def from_env(cls, *, timeout: float = 30, to_json: ToJson | None = None) -> "AsyncLog":
        """Reads REPLICATEDLOG_URL, REPLICATEDLOG_CACERT, and REPLICATEDLOG_TOKEN_FILE or REPLICATEDLOG_TOKEN.

        During a test with the fixture, the client uses the test's log, whenever it was made.
        """
        log = cls(**_settings.from_env(), timeout=timeout)  # a subclass may have no further arguments
        log._calls.to_json = to_json or log._calls.to_json
        log._calls.nodes.follows_fixture = True
        return log

    @eager
    def append(
        self,
        stream: str,
        value: object,
        *,
        key: str | UUID | None = None,
        since: int | None = None,
        expect: Mapping[str, int | None] | None = None,
        w: WriteConcern | None = None,
        timeout: float | None = None,
    ) -> Later[Appended]:
        """Stores a text as it is, and any other value as JSON. See `append_all` for the options."""
        return self.append_all({stream: [value]}, key=key, since=since, expect=expect, w=w, timeout=timeout)

    @eager
    def append_all(
        self,
        values: Mapping[str, Iterable[object]],
        *,
        key: str | UUID | None = None,
        since: int | None = None,
        expect: Mapping[str, int | None] | None = None,
        w: WriteConcern | None = None,
        timeout: float | None = None,
    ) -> Later[Appended]:
        """Stores the values of each stream: all of them once, or none.

        With the same `key`, a later call stores nothing either. `expect` says for some streams that they have no entry from an
        offset on, or with None that they are empty; otherwise the call raises ConflictError.
        A late repeat passes the `since` of its OutcomeUnknownError, so that a forgotten key stores no second copy.
        Appends that wait at the same time share a request, and keep their order. The values are taken at the call.
        """
        append = self._calls.pending(values, timeout, key=key, since=since, expect=expect, w=w)
        return self._append(Ticket.draw(), append, timeout)

    async def ready(self) -> None:
        """Waits while the queue of appends is full. Call it before each append that you start as a task."""
        await self._here().ready()

    def read(
        self,
        streams: str | None = None,
        *,
        start: Start = 0,
        since: datetime | None = None,
        until: datetime | None = None,
        log_id: str = "",
        last_entry: str = "",
        where: Where | None = None,
        contains: str | Sequence[str] | None = None,
        by: str | None = None,
        ignore_case: bool = False,
    ) -> AsyncIterator[Entry]:
        """Yields the entries of a stream, of a prefix like "order-*", or of the whole log, up to the present end.

        Raises TrimmedError if entries from `start` on are trimmed; "oldest" accepts that. To continue later, pass the last
        entry's `offset + 1`, its `log_id`, and its `position` as `last_entry`.
        An erased entry keeps its place, and its `data` raises ErasedError.

        The node can select entries: by values in their JSON, as in `where={"customer.id": 17}`, by texts that they contain, or
        by their writer. Such a filter leaves erased entries out.
        """
        selected = filter_of(where, contains, by, ignore_case)
        return self._items(self._calls.read(streams, selected, start, since, until, Witness(log_id, last_entry, start)))

    def read_newest(
        self,
        streams: str | None = None,
        limit: int | None = None,
        *,
        start: int | Literal["oldest"] | None = None,
        since: datetime | None = None,
        until: datetime | None = None,
        where: Where | None = None,
        contains: str | Sequence[str] | None = None,
        by: str | None = None,
        ignore_case: bool = False,
    ) -> AsyncIterator[Entry]:
        """Yields up to `limit` entries, the newest first: from the end, from the offset `start`, or from before `until`.

        It ends at the time `since`.
        Raises TrimmedError if it reaches trimmed entries; `start="oldest"` accepts that, as in `read`.
        """
        selected = filter_of(where, contains, by, ignore_case)
        return self._items(self._calls.read_newest(streams, selected, limit, start, since, until))

    def follow(
        self,
        streams: str | None = None,
        *,
        start: Start = 0,
        since: datetime | None = None,
        log_id: str = "",
        last_entry: str = "",
        erasures: bool = False,
        where: Where | None = None,
        contains: str | Sequence[str] | None = None,
        by: str | None = None,
        ignore_case: bool = False,
        caught_up: Callable[[int], object] | None = None,
        stop: asyncio.Event | None = None,
    ) -> AsyncIterator[Entry]:
        """As `read`, and then yields each new entry until `stop` is set. It waits through outages of the log.

        With `erasures`, the erasures that select these streams come in order with the entries. `caught_up` is called once the
        loop has handled what the log had at the start, and after each later page. It gets the offset below which the loop has
        everything.
        """
        selected = filter_of(where, contains, by, ignore_case)
        witness = Witness(log_id, last_entry, start)
        steps = self._calls.follow(streams, selected, start, since, witness, erasures, caught_up, self._is_stopped(stop))
        return self._items(steps, self._is_stopped(stop))

    @eager
    def decide(
        self,
        stream: str,
        decision: Callable[[list[Entry]], Decided[Iterable[object]]],
        *,
        start: int = 0,
        accept_erased: bool = False,
        timeout: float | None = None,
    ) -> Later[Appended | None]:
        """Reads a stream, and appends the values that `decision` returns. After a faster writer, it decides again.

        Returns None if there is nothing to append. The read begins at `start`, such as the offset of a snapshot.
        Raises TrimmedError or ErasedError if entries from there on are lost; `accept_erased` leaves erased ones out instead.
        Raises LogReplacedError if the log ends before `start`.
        """
        call = Decision(self._calls, [stream], {stream: start}, accept_erased, timeout)
        return self._decide(Ticket.draw(), call, call.of_one(decision), timeout)

    @eager
    def decide_all(
        self,
        streams: Sequence[str],
        decision: Callable[[dict[str, list[Entry]]], Decided[Mapping[str, Iterable[object]]]],
        *,
        start: Mapping[str, int] | None = None,
        accept_erased: bool = False,
        timeout: float | None = None,
    ) -> Later[Appended | None]:
        """As `decide`, for up to 64 streams. `decision` gets the entries of each, and returns values as for `append_all`."""
        call = Decision(self._calls, streams, start or {}, accept_erased, timeout)
        return self._decide(Ticket.draw(), call, call.of_all(decision), timeout)

    @eager
    def erase(self, streams: str, reason: str = "", *, until: datetime | None = None) -> Later[Erased]:
        """Erases the messages of one stream, or those from before a time. This cannot be undone."""
        steps = self._calls.erase(one_stream(streams), until, reason)
        return self._erase(Ticket.draw(), steps)

    @eager
    def erase_prefix(self, prefix: str, reason: str = "", *, until: datetime | None = None) -> Later[Erased]:
        """As `erase`, for all streams whose names start with a prefix, such as "mail-"."""
        steps = self._calls.erase(streams_with(prefix), until, reason)
        return self._erase(Ticket.draw(), steps)

    @eager
    def erase_entry(self, offset: int, reason: str = "") -> Later[Erased]:
        """Erases one message."""
        return self._erase(Ticket.draw(), self._calls.erase({"offset": offset}, None, reason))

    def streams(self, prefix: str = "") -> AsyncIterator[StreamInfo]:
        """Yields the streams whose names start with a prefix, in the order of their names, as one node knows them."""
        return self._items(self._calls.streams(prefix))

    def consumer_failures(self) -> dict[str, str]:
        """Says for each running consumer of this client why it is held up, if it is. Sends no request."""
        return self._calls.failures()

    async def consume(
        self,
        name: str,
        streams: str,
        handler: Callable[[Delivery], object],
        *,
        attempts: int | None = None,
        lease: float = 15,
        position_period: float = 7,
        pause_after: int | None = None,
        start: Literal["oldest", "end"] = "oldest",
        erasures: bool = False,
        stop: asyncio.Event | None = None,
    ) -> None:
        """Calls the handler for each entry, in order and at least once, until `stop` is set or the task is cancelled.

        If the handler raises, the entry is repeated; after `attempts` it is set aside. Of all instances with one name, one is
        active. Another one takes over once that has been silent for `lease` seconds. After `pause_after` entries in a row are
        set aside, further failures count as an outage. A consumer without a position begins at `start`.
        With `erasures`, the handler also gets the erasures of these streams, and none of those is set aside.
        With little work, the position is stored every `position_period` seconds; a crash repeats the entries of that time.
        """
        options = Options(attempts, lease, pause_after, start, erasures, position_period)
        await self._here().run(Consumer(self._calls, name, streams, handler, options, self._is_stopped(stop)).run())

    async def close(self) -> None:
        """Finishes the waiting appends, and closes the connections. Stop consumers first, so that they release their names."""
        await self._here().finish_erasures()
        self._calls.nodes.is_closed = True
        await self._here().close()

    async def __aenter__(self) -> "AsyncLog":
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def _append(self, ticket: Ticket, append: Pending, timeout: float | None) -> Appended:
        append.deadline = self._calls.deadline(timeout)  # the caller may have kept the coroutine for a while
        return await self._here().append(append, ticket)

    async def _decide(self, ticket: Ticket, decision: Decision, steps: Steps[T], timeout: float | None) -> T:
        decision.deadline = self._calls.deadline(timeout)
        return await self._here().decide(ticket, decision, steps)

    async def _erase(self, ticket: Ticket, steps: Steps[Erased]) -> Erased:
        self._calls.nodes.require_open()
        return await self._here().erase(ticket, steps, self._calls.timeout)

    def _is_stopped(self, stop: asyncio.Event | None) -> Callable[[], bool]:
        return lambda: self._calls.nodes.is_closed or stop is not None and stop.is_set()

    async def _items(self, steps: Steps[None], is_stopped: Callable[[], bool] = bool) -> AsyncIterator[Any]:
        with suppress(Stopped):
            while isinstance(step := await self._here().advance(steps), Emit):
                for item in step.items:
                    if is_stopped():
                        return
                    yield item

    def _here(self) -> EventLoop:
        """A connection works only in the loop and the process that have opened it."""
        key = (os.getpid(), asyncio.get_running_loop())
        if key not in self._loops:
            for ended in [other for other in list(self._loops) if other[1].is_closed()]:
                self._loops.pop(ended, None)
            self._loops[key] = EventLoop(self._calls.nodes, self._options)
        return self._loops[key]
