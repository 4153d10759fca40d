"""Keeps a reader in one history."""

import re

from ._history import History

_ENTRY = re.compile(r"([0-9]{1,18})@[0-9]{1,18}")


class Witness:
    """The place of a reader: it depends on the entries of a log below `end`, and has passed the committed `last_entry`.

    A log that was restored or reverted refuses a request that names these, unless it has those entries. Not thread-safe.
    """

    def __init__(self, log_id: str = "", last_entry: str = "", start: object = 0) -> None:
        if last_entry and offset_of(last_entry) < 0:
            raise ValueError("`last_entry` must be the `position` of an entry, such as 17@1798700000000")
        self.history = History(log_id)
        self.last_entry = last_entry
        self.end = max(offset_of(last_entry) + 1, start if log_id and isinstance(start, int) else 0)

    def passed(self, history: History, end: int, last_entry: str = "") -> None:
        """Notes an answer, whose log has all earlier entries of this reader."""
        self.history = history
        self.end = max(self.end, end)
        self.last_entry = max(self.last_entry, last_entry, key=offset_of)

    def place(self) -> str:
        """The `Log-Place` of a request; empty before the log is known."""
        return self.history.log_id and self.history.place(self.end)


def offset_of(entry: str) -> int:
    parts = _ENTRY.fullmatch(entry or "")
    return int(parts[1]) if parts else -1
