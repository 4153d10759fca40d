"""Reads streams, lets a function decide, and appends its values unless a stream has changed meanwhile."""

import random
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any

from ._calls import Calls, require_stream
from ._steps import Call, Enqueue, Pause, Steps
from ._types import Appended, ConflictError, Entry, ErasedError, LogReplacedError
from ._witness import Witness


class Decision:
    """One call of `decide` or `decide_all`. Not thread-safe."""

    def __init__(
        self, calls: Calls, streams: Sequence[str], start: Mapping[str, int], accept_erased: bool, timeout: float | None
    ) -> None:
        if isinstance(streams, str) or not streams or not isinstance(start, Mapping) or not set(start) <= set(streams):
            raise ValueError("Expected a list of streams, and as `start` a dict with an offset for some of these")
        self._calls = calls
        self._accept_erased = accept_erased
        self.deadline = calls.deadline(timeout)
        self._entries: dict[str, list[Entry]] = {require_stream(stream): [] for stream in streams}
        self.streams = list(self._entries)
        self.called_at: float | None = None  # while the function runs
        self._next = {stream: start.get(stream, 0) for stream in streams}  # from 0, a node refuses a trimmed stream
        self._witness = Witness()

    def of_one(self, decision: Callable[[list[Entry]], Any]) -> Steps[Appended | None]:
        [stream] = self._entries
        return self._run(lambda entries: decision(entries[stream]), lambda values: {stream: values})

    def of_all(self, decision: Callable[[dict[str, list[Entry]]], Any]) -> Steps[Appended | None]:
        return self._run(decision, lambda values: values or {})

    def _run(
        self, decision: Callable[[dict[str, list[Entry]]], Any], by_stream: Callable[[Any], Mapping[str, Iterable[object]]]
    ) -> Steps[Appended | None]:
        conflicts = 0
        while True:
            end = yield from self._read()
            self.called_at = time.monotonic()
            values = by_stream((yield Call(decision, {stream: list(entries) for stream, entries in self._entries.items()})))
            if not isinstance(values, Mapping):
                raise TypeError(f"Expected a list of values for each stream, not one {type(values).__name__}")
            messages = {stream: texts for stream, some in values.items() if (texts := self._calls.messages(some))}
            self.called_at = None  # only now has a generator run
            if not messages:
                return None
            expect, left = dict.fromkeys(self._entries, end), self.deadline - time.monotonic()
            try:
                stored: Appended = yield Enqueue(self._calls.pending(messages, left, expect=expect, witness=self._witness))
                return stored
            except ConflictError:
                conflicts += 1
                yield Pause(random.uniform(0, min(0.2, 0.005 * conflicts)))
                if time.monotonic() >= self.deadline:
                    raise

    def _read(self) -> Steps[int]:
        """Adds the new entries. All streams end at the same offset, so the function never sees half of an atomic append."""
        end = None
        for stream, entries in self._entries.items():
            while end is None or self._next[stream] < end:
                page = yield from self._calls.page(stream, self._witness, {"from": self._next[stream]}, self.deadline)
                if page.body.get("erased") and not self._accept_erased:
                    why = f"{stream} has erased entries, so its state is unknown; `accept_erased` decides without them"
                    raise ErasedError(why, type="erased")
                end = self._depend_on(page.body["committed"]) if end is None else end
                entries.extend(entry for entry in page.entries if entry.offset < end)
                self._next[stream] = max(self._next[stream], min(page.next, end))
        return end or 0

    def _depend_on(self, end: int) -> int:
        """A snapshot from beyond the end of the log has events that the log has lost."""
        if (start := max(self._next.values())) > end:
            why = f"The decision starts at offset {start}, but the log ends at {end}: it was restored or replaced"
            raise LogReplacedError(f"{why}; discard the snapshot", 409, "log-replaced", end, start)
        self._witness.end = end
        return end
