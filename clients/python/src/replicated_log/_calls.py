"""The rules of appending, reading and deciding."""

import json
import random
import re
import time
import uuid
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timezone
from typing import Any, Literal, TypeAlias
from urllib.parse import urlencode

from ._nodes import HopelessError, Nodes, Warnings
from ._steps import Call, Emit, Pause, Steps
from ._types import Appended, ConflictError, Entry, ErasedError, TrimmedError, UnavailableError

Start: TypeAlias = int | Literal["oldest", "end"]
WriteConcern: TypeAlias = int | Literal["majority", "all"]
Where: TypeAlias = Mapping[str, str | int | float | bool]
Query: TypeAlias = Mapping[str, object]

PAGE_ENTRIES = 1_000
POLL_MS = 1_000

# A node answers an append within twice this time, and so before the client takes it for silent.
APPEND_MS = 2_000

# The age up to which a known offset is good enough to tell a node when an append was first sent.
KNOWN_SECONDS = 5

_NAME = r"[A-Za-z0-9_.~:-]"


@dataclass(slots=True)
class Page:
    entries: list[Entry]
    next: int
    log_id: str
    body: dict[str, Any]


def require_stream(stream: str) -> str:
    if not re.fullmatch(_NAME + "{1,200}", stream) or stream in (".", ".."):
        star = "; only a prefix has a *, as its last character" if "*" in stream else ""
        raise ValueError(f"Invalid name of a stream {stream!r}: expected 1 to 200 of the characters A-Z a-z 0-9 - _ . ~ :{star}")
    return stream


def path_of(streams: str | None) -> str:
    if streams is None:
        return "v1/entries?"
    if re.fullmatch(_NAME + r"{0,200}\*", streams):
        return f"v1/entries?prefix={streams[:-1]}&"
    return f"v1/streams/{require_stream(streams)}?"


def text_of(value: object) -> str:
    return value if isinstance(value, str) else json.dumps(value, ensure_ascii=False, allow_nan=False, separators=(",", ":"))


def _messages(values: Iterable[object]) -> list[str]:
    if isinstance(values, (str, bytes, Mapping)):
        raise TypeError(f"Expected a list of values, not one {type(values).__name__}")
    return [text_of(value) for value in values]


def filter_of(where: Where | None, contains: str | Sequence[str] | None, by: str | None, ignore_case: bool) -> Query:
    """The parameters of a read. The node checks them."""
    if not all(isinstance(value, (str, int, float)) for value in (where or {}).values()):
        raise TypeError('Each value of `where` must be a str, a number or a bool, as in {"customer.id": 17}')
    conditions = [f"{path}={text_of(value)}" for path, value in (where or {}).items()]
    return {"where": conditions, "contains": contains, "by": by, "case": "ignore" if ignore_case else None}


def _time(moment: datetime | None) -> str | None:
    if moment is not None and moment.utcoffset() is None:
        raise ValueError("A time needs its zone, as in datetime.now(timezone.utc)")
    return None if moment is None else moment.astimezone(timezone.utc).isoformat()


def _beginning(start: Start, since: datetime | None) -> Query:
    return {"from": None if start == "oldest" else start, "since": _time(since)}


class Calls:
    """Thread-safe."""

    def __init__(self, nodes: Nodes, timeout: float) -> None:
        self.nodes = nodes
        self._timeout = timeout
        self._known = (0, float("-inf"))  # an offset that the log had reached, and when

    def deadline(self, timeout: float | None = None) -> float:
        return time.monotonic() + (self._timeout if timeout is None else timeout)

    def append(
        self,
        values: Mapping[str, Iterable[object]],
        deadline: float,
        *,
        key: str | None = None,
        expect: Mapping[str, int | None] | None = None,
        log_id: str = "",
        w: WriteConcern | None = None,
    ) -> Steps[Appended]:
        entries = [{"stream": require_stream(stream), "messages": _messages(some)} for stream, some in values.items()]
        members = {"entries": entries, "expect": expect and dict(expect), "w": w, "timeoutMs": APPEND_MS}
        body = text_of({name: value for name, value in members.items() if value not in (None, {})}).encode()
        if key is not None and not re.fullmatch(r"[!-~]([ -~]{0,198}[!-~])?", key):
            raise ValueError("A key must have 1 to 200 printable ASCII characters, and no space at its ends")
        headers = {"Content-Type": "application/json", "Idempotency-Key": key or str(uuid.uuid4())}
        if log_id:
            headers["Log-Id"] = log_id

        # A node that has forgotten keys since this offset refuses a repeat, instead of storing it twice.
        since = yield from self._recent_offset(deadline)
        answer = yield from self.nodes.call(
            "v1/append", deadline, body=body, headers=headers, repeat_headers={"Idempotency-Since": str(since)}
        )
        if key is None:  # the caller's key may give an old offset
            self._known = (answer.body["offset"], time.monotonic())
        return Appended(answer.body["offset"], answer.body.get("count", 1), answer.log_id)

    def _recent_offset(self, deadline: float) -> Steps[int]:
        if time.monotonic() - self._known[1] > KNOWN_SECONDS:
            state = (yield from self.nodes.call("v1/cluster", deadline)).body
            self._known = (state.get("committed", 0), time.monotonic())
            self.nodes.prefer(state.get("primary", ""))
        return self._known[0]

    def page(
        self,
        streams: str | None,
        log_id: str,
        query: Query,
        deadline: float | None = None,
        is_stopped: Callable[[], bool] = bool,
    ) -> Steps[Page]:
        """Every read is linearizable, so that no node can answer from behind."""
        given = {name: value for name, value in query.items() if value is not None}
        wait = int(str(given.get("waitMs", 0))) / 1000
        answer = yield from self.nodes.call(
            path_of(streams) + urlencode({"level": "linearizable", "limit": PAGE_ENTRIES, **given}, doseq=True),
            (self.deadline() if deadline is None else deadline) + wait,
            headers={"Log-Id": log_id} if log_id else {},
            wait=wait,
            is_stopped=is_stopped,
        )
        log_id = answer.log_id
        entries = [
            Entry(
                log_id, e["offset"], e["timestamp"], e.get("stream", ""), e.get("by", ""), "erased" in e, e["message"],
                erasure="erasure" in e,
            )
            for e in answer.body.pop("entries")
        ]
        return Page(entries, answer.body["next"], log_id, answer.body)

    def read(
        self, streams: str | None, selected: Query, start: Start, since: datetime | None, until: datetime | None, log_id: str
    ) -> Steps[None]:
        """Ends where the log ended at the first page, so that writers cannot keep the read from ending."""
        query = {**selected, "until": _time(until), "erased": "show"}
        page = yield from self.page(streams, log_id, {**query, **_beginning(start, since)})
        end = page.body["committed"]
        yield Emit(page.entries)
        while page.next < end:
            before = page.next
            page = yield from self.page(streams, page.log_id, {**query, "from": before})
            if page.next <= before:
                return
            yield Emit(page.entries)

    def read_newest(
        self, streams: str | None, selected: Query, limit: int | None, start: int | None, until: datetime | None
    ) -> Steps[None]:
        query = {**selected, "order": "newest", "until": _time(until), "erased": "show"}
        left = float("inf") if limit is None else limit
        log_id = ""
        while left > 0:
            page = yield from self.page(streams, log_id, {**query, "from": start, "limit": min(left, PAGE_ENTRIES)})
            yield Emit(page.entries)
            left -= len(page.entries)
            if page.body.get("trimmed") and left > 0:
                raise TrimmedError(f"The entries before offset {page.body['start']} are trimmed", page.body["start"])
            if not page.body["more"]:
                return
            start, log_id = page.next, page.log_id

    def follow(
        self,
        streams: str | None,
        selected: Query,
        start: Start,
        since: datetime | None,
        log_id: str,
        erasures: bool,
        is_stopped: Callable[[], bool],
    ) -> Steps[None]:
        """Only the first page has a deadline, so that a wrong URL is noticed."""
        shown = {**selected, "erased": "show", "erasures": "show" if erasures else None}
        page = yield from self.page(streams, log_id, {**shown, **_beginning(start, since)})
        yield Emit(page.entries)
        warnings = Warnings(f"The follower of {streams or 'the log'}")
        while True:
            query = {**shown, "from": page.next, "waitMs": POLL_MS}
            try:
                page = yield from self.page(streams, page.log_id, query, self.deadline(10), is_stopped)
            except HopelessError:
                raise
            except UnavailableError as error:
                warnings.failing(error)
            else:
                warnings.working()
                yield Emit(page.entries)

    def decide(self, stream: str, decision: Callable[[list[Entry]], Any], deadline: float) -> Steps[Appended | None]:
        require_stream(stream)
        conflicts = 0
        while True:
            page = yield from self._whole(stream, deadline)
            values = _messages((yield Call(decision, page.entries)) or [])
            if not values:
                return None
            try:
                return (yield from self.append({stream: values}, deadline, expect={stream: page.next}, log_id=page.log_id))
            except ConflictError:
                conflicts += 1
                yield Pause(random.uniform(0, min(0.2, 0.005 * conflicts)))
                if time.monotonic() >= deadline:
                    raise

    def _whole(self, stream: str, deadline: float) -> Steps[Page]:
        """From offset 0, a node refuses a stream that has lost its first entries."""
        whole = Page([], 0, "", {})
        end = None
        while end is None or whole.next < end:
            page = yield from self.page(stream, whole.log_id, {"from": whole.next}, deadline)
            if page.body.get("erased"):
                raise ErasedError(f"{stream} has erased entries, so its state is unknown", type="erased")
            end = page.body["committed"] if end is None else end
            whole.entries.extend(page.entries)
            whole.next, whole.log_id = page.next, page.log_id
        return whole
