"""What the calls return and raise."""

import json
from dataclasses import dataclass, field
from datetime import datetime, timedelta, timezone
from typing import Any

_EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)


class LogError(Exception):
    """A call has failed. Its text names the cause, and never has a token."""


class RefusedError(LogError):
    """Nothing was stored, and the same call would be refused again. `type` names the problem, as the HTTP API does."""

    def __init__(self, message: str, status: int = 0, type: str = "") -> None:
        super().__init__(message)
        self.status = status
        self.type = type


class ConflictError(RefusedError):
    """A stream has other entries than the append expects."""


class LogReplacedError(RefusedError):
    """The log was restored, reverted or replaced, and lacks entries that the call depends on.

    Those are the ones from `lost_from` to before `lost_before`. Both are None if any offset may mean another entry.
    """

    def __init__(
        self, message: str, status: int = 0, type: str = "", lost_from: int | None = None, lost_before: int | None = None
    ) -> None:
        super().__init__(message, status, type)
        self.lost_from = lost_from
        self.lost_before = lost_before


class TrimmedError(RefusedError):
    """Entries that the call needs are trimmed, or may be. The log has those from `start` on."""

    def __init__(self, message: str, start: int = 0) -> None:
        super().__init__(message, 410, "trimmed")
        self.start = start


class ErasedError(RefusedError):
    """A message that the call needs is erased."""


class UnavailableError(LogError):
    """Nothing was stored. The same call may succeed later."""


class OutcomeUnknownError(LogError):
    """The append may be in the log, or still arrive there. Repeat it with `key` and `since`, and it is stored once."""

    def __init__(self, message: str, key: str = "", since: int | None = None) -> None:
        super().__init__(message)
        self.key = key
        self.since = since


class HandlerUnavailableError(Exception):
    """A handler raises this if it cannot work on any entry now. The consumer waits, and counts no attempt.

    Operators see the text, so it must not quote an entry.
    """


@dataclass(frozen=True, slots=True)
class Appended:
    """Where an append is stored: `count` entries from `offset` on."""

    offset: int
    count: int
    log_id: str


@dataclass(frozen=True, slots=True)
class Erased:
    """A committed erasure, at `offset`. It selects only entries below `before`."""

    offset: int
    before: int


@dataclass(frozen=True, slots=True)
class StreamInfo:
    """A stream, and the offsets of its first and last entry."""

    name: str
    first: int
    last: int


@dataclass(frozen=True, slots=True)
class Entry:
    """An entry of the log. `timestamp` is in milliseconds since 1970; `stream` and `by` may be empty.

    `log_id` names the log in which it was first appended, also after a restore.
    The `data` of an `erasure` is {"streams": name or prefix, "before": offset}, or {"offset": offset}.
    """

    log_id: str
    offset: int
    timestamp: int
    stream: str
    by: str
    erased: bool
    _message: str = field(repr=False)
    erasure: bool = field(default=False, kw_only=True)
    epoch: int = field(default=0, kw_only=True, compare=False, repr=False)

    @property
    def message(self) -> str:
        """The text as it is stored. Raises ErasedError for an erased entry."""
        if self.erased:
            raise ErasedError(f"The entry at offset {self.offset} of {self.stream or 'the log'} is erased", type="erased")
        return self._message

    @property
    def data(self) -> Any:
        """The value of a message that is JSON; otherwise its text."""
        message = self.message
        try:
            return json.loads(message, parse_constant=int)  # NaN is no JSON, and int refuses it
        except (ValueError, RecursionError):
            return message

    @property
    def time(self) -> datetime:
        return _EPOCH + timedelta(milliseconds=self.timestamp)

    @property
    def position(self) -> str:
        """The offset and the epoch, as the `last_entry` of a later read. Empty for the copy of a trimmed entry."""
        return f"{self.offset}@{self.epoch}" if self.epoch else ""

    @property
    def id(self) -> str:
        """The same for each delivery of this entry, also after a restore, and for no other entry."""
        return f"{self.log_id}:{self.offset}"


@dataclass(frozen=True, slots=True)
class Delivery(Entry):
    """An entry for the handler of a consumer. A replay has another `generation`; `attempt` counts from 1."""

    generation: int
    attempt: int
