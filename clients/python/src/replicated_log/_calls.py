"""The rules of single calls."""

import re
import time
import uuid
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timezone
from typing import Any, Literal, TypeAlias
from urllib.parse import urlencode

from ._appends import Pending
from ._nodes import HopelessError, Nodes, Warnings
from ._steps import Call, Emit, Pause, Steps
from ._types import Entry, Erased, RefusedError, StreamInfo, TrimmedError, UnavailableError
from ._values import ToJson, messages_of, text_of
from ._witness import Witness, offset_of

Start: TypeAlias = int | Literal["oldest", "end"]
WriteConcern: TypeAlias = int | Literal["majority", "all"]
Where: TypeAlias = Mapping[str, str | int | float | bool]
Query: TypeAlias = Mapping[str, object]

PAGE_ENTRIES = 1_000
POLL_MS = 1_000

# A node answers an append within twice this time, and so before the client takes it for silent.
APPEND_MS = 2_000

_NAME = r"[A-Za-z0-9_.~:-]"


@dataclass(slots=True)
class Page:
    entries: list[Entry]
    next: int
    body: dict[str, Any]


def require_stream(stream: str) -> str:
    if not re.fullmatch(_NAME + "{1,200}", stream) or stream in (".", ".."):
        star = "; only a prefix has a *, as its last character" if "*" in stream else ""
        raise ValueError(f"Invalid name of a stream {stream!r}: expected 1 to 200 of the characters A-Z a-z 0-9 - _ . ~ :{star}")
    return stream


def one_stream(stream: str) -> Query:
    """Selects a stream for an erasure. A name that comes from a user must not select more."""
    if "*" in stream:
        raise ValueError(f"erase takes the name of one stream, not {stream!r}; for a prefix, call erase_prefix")
    return {"streams": stream}


def streams_with(prefix: str) -> Query:
    """Selects the streams with a prefix for an erasure."""
    if not prefix or "*" in prefix:
        raise ValueError(f"erase_prefix takes the beginning of names, not empty and without a *, such as 'mail-'; not {prefix!r}")
    return {"streams": prefix + "*"}


def path_of(streams: str | None) -> str:
    if streams is None:
        return "v1/entries?"
    if re.fullmatch(_NAME + r"{0,200}\*", streams):
        return f"v1/entries?prefix={streams[:-1]}&"
    return f"v1/streams/{require_stream(streams)}?"


def filter_of(where: Where | None, contains: str | Sequence[str] | None, by: str | None, ignore_case: bool) -> Query:
    """The parameters of a read. The node checks them."""
    if where is not None and not isinstance(where, Mapping):
        raise TypeError('`where` must be a dict, as in {"customer.id": 17}')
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

    def __init__(self, nodes: Nodes, timeout: float, to_json: ToJson | None) -> None:
        self.nodes = nodes
        self.timeout = timeout
        self.to_json = to_json
        self.consumers: dict[object, Callable[[], dict[str, str]]] = {}  # gives the present failure of each running one

    def deadline(self, timeout: float | None = None) -> float:
        return time.monotonic() + (self.timeout if timeout is None else timeout)

    def failures(self) -> dict[str, str]:
        return {name: why for failure in list(self.consumers.values()) for name, why in failure().items()}

    def pending(
        self,
        values: Mapping[str, Iterable[object]],
        timeout: float | None,
        *,
        key: str | uuid.UUID | None = None,
        since: int | None = None,
        expect: Mapping[str, int | None] | None = None,
        witness: Witness | None = None,
        w: WriteConcern | None = None,
    ) -> Pending:
        """Checks and encodes an append. A `timeout` of the caller also limits the wait in the queue."""
        key = str(key) if isinstance(key, uuid.UUID) else key
        if key is not None and not (isinstance(key, str) and re.fullmatch(r"[!-~]([ -~]{0,198}[!-~])?", key)):
            raise ValueError("A key must be a UUID, or a text of 1 to 200 printable ASCII characters with no space at its ends")
        if since is not None and (key is None or not isinstance(since, int) or since < 0):
            raise ValueError("`since` is an offset, and needs the key of the first try")
        messages = {require_stream(stream): messages_of(some, self.to_json) for stream, some in values.items()}
        used = key or str(uuid.uuid4())
        entries = [{"stream": stream, "messages": some} for stream, some in messages.items()]
        log_id = witness and witness.history.log_id
        options = {"expect": dict(expect) if expect else None, "w": w, "logId": log_id or None}
        given: dict[str, object] = {name: value for name, value in options.items() if value is not None}
        line = text_of({"timeoutMs": APPEND_MS, "key": used, "entries": entries, **given})
        append = Pending(line.encode()[1:], sum(map(len, messages.values())), used, key is not None, since)
        append.deadline, append.patience = self.deadline(timeout), self.timeout if timeout is None else 0
        append.witness = witness
        return append

    def messages(self, values: Iterable[object] | None) -> list[str]:
        return messages_of(values or [], self.to_json)

    def erase(self, selection: Mapping[str, object], until: datetime | None, reason: str) -> Steps[Erased]:
        request: dict[str, object] = {**selection, "reason": reason}
        if until is not None:
            request["until"] = _time(until)
        answer = yield from self.nodes.call("v1/erase", self.deadline(), body=text_of(request).encode(), outlasts_close=True)
        return Erased(answer.body["offset"], answer.body["before"])

    def streams(self, prefix: str) -> Steps[None]:
        after = ""
        while True:
            query = urlencode({"prefix": prefix, "after": after, "limit": PAGE_ENTRIES})
            found = (yield from self.nodes.call(f"v1/streams?{query}", self.deadline())).body["streams"]
            yield Emit([StreamInfo(stream["name"], stream["first"], stream["last"]) for stream in found])
            if len(found) < PAGE_ENTRIES:
                return
            after = found[-1]["name"]

    def page(
        self,
        streams: str | None,
        witness: Witness,
        query: Query,
        deadline: float | None = None,
        is_stopped: Callable[[], bool] = bool,
    ) -> Steps[Page]:
        """Every read is linearizable, so that no node can answer from behind."""
        given = {name: value for name, value in query.items() if value is not None}
        wait = int(str(given.get("waitMs", 0))) / 1000
        if witness.history.log_id == (known := self.nodes.log.history).log_id:  # a resumed read lacks the forks
            witness.history = known
        answer = yield from self.nodes.call(
            path_of(streams) + urlencode({"level": "linearizable", "limit": PAGE_ENTRIES, **given}, doseq=True),
            (self.deadline() if deadline is None else deadline) + wait,
            headers={"Log-Id": witness.history.log_id, "Log-Place": witness.place(), "Log-Last-Entry": witness.last_entry},
            wait=wait,
            is_stopped=is_stopped,
        )
        origin_of = answer.history.origin_of
        entries = [
            Entry(
                origin_of(e["offset"]), e["offset"], e["timestamp"], e.get("stream", ""), e.get("by", ""), "erased" in e,
                e["message"], erasure="erasure" in e, epoch=e.get("epoch", 0),
            )
            for e in answer.body.pop("entries")
        ]
        end, last_entry = min(answer.body["next"], answer.body["committed"]), answer.last_entry
        if entries and offset_of(last_entry) >= end:  # the reader does not depend on the entries behind a full page
            last_entry = entries[-1].position
        witness.passed(answer.history, end, last_entry)
        return Page(entries, answer.body["next"], answer.body)

    def read(
        self, streams: str | None, selected: Query, start: Start, since: datetime | None, until: datetime | None, witness: Witness
    ) -> Steps[None]:
        """Ends where the log ended at the first page, so that writers cannot keep the read from ending."""
        query: Query = {**selected, "until": _time(until), "erased": "show"}
        page = yield from self.page(streams, witness, {**query, **_beginning(start, since)})
        end = page.body["committed"]
        yield Emit(page.entries)
        while page.next < end:
            before = page.next
            page = yield from self.page(streams, witness, {**query, "from": before})
            if page.next <= before:
                return
            yield Emit(page.entries)

    def read_newest(
        self,
        streams: str | None,
        selected: Query,
        limit: int | None,
        start: int | Literal["oldest"] | None,
        since: datetime | None,
        until: datetime | None,
    ) -> Steps[None]:
        accepts_trim = start == "oldest"
        start = None if accepts_trim else start
        query: Query = {**selected, "order": "newest", "since": _time(since), "until": _time(until), "erased": "show"}
        left = float("inf") if limit is None else limit
        witness = Witness()
        while left > 0:
            page = yield from self.page(streams, witness, {**query, "from": start, "limit": min(left, PAGE_ENTRIES)})
            yield Emit(page.entries)
            left -= len(page.entries)
            if page.body.get("trimmed") and left > 0 and not accepts_trim:
                raise TrimmedError(f"The entries before offset {page.body['start']} are trimmed", page.body["start"])
            if not page.body["more"]:
                return
            start, witness.end = page.next, page.next + 1

    def follow(
        self,
        streams: str | None,
        selected: Query,
        start: Start,
        since: datetime | None,
        witness: Witness,
        erasures: bool,
        caught_up: Callable[[int], object] | None,
        is_stopped: Callable[[], bool],
    ) -> Steps[None]:
        """Only the first page has a deadline, so that a wrong URL is noticed."""
        shown: Query = {**selected, "erased": "show", "erasures": "show" if erasures else None}
        page = yield from self.page(streams, witness, {**shown, **_beginning(start, since)})
        end = page.body["committed"]
        warnings = Warnings(f"The follower of {streams or 'the log'}")
        while True:
            yield Emit(page.entries)
            end = min(end, page.body["committed"])  # a restored log may be shorter
            if caught_up is not None and page.next >= end:
                yield Call(caught_up, page.next)
            query: Query = {**shown, "from": page.next, "waitMs": POLL_MS}
            page = yield from self._poll(streams, witness, query, warnings, is_stopped)

    def _poll(
        self, streams: str | None, witness: Witness, query: Query, warnings: Warnings, is_stopped: Callable[[], bool]
    ) -> Steps[Page]:
        while True:
            try:
                page = yield from self.page(streams, witness, query, self.deadline(10), is_stopped)
                warnings.working()
                return page
            except HopelessError:
                raise
            except UnavailableError as error:
                warnings.failing(error)
            except RefusedError as refusal:
                if refusal.status != 401:  # a token may be renewed late
                    raise
                warnings.failing(refusal)
                yield Pause(1)
