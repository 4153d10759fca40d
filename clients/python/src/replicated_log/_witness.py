"""Keeps a reader in one history of one log."""

import re

_ENTRY = re.compile(r"([0-9]{1,18})@[0-9]{1,18}")


class Witness:
    """The log that a reader has seen, and the furthest committed entry that it has passed. Each is empty while it is unknown.

    A restored log has another id, and a reverted one lacks the entry. Both refuse a request that names these. Not thread-safe.
    """

    def __init__(self, log_id: str = "", last_entry: str = "") -> None:
        if last_entry and _offset(last_entry) < 0:
            raise ValueError("`last_entry` must be the `position` of an entry, such as 17@1798700000000")
        self.log_id = log_id
        self.last_entry = last_entry

    def passed(self, log_id: str, last_entry: str) -> None:
        """Notes the headers of an answer."""
        self.log_id = log_id
        self.last_entry = max(self.last_entry, last_entry, key=_offset)


def _offset(entry: str) -> int:
    parts = _ENTRY.fullmatch(entry or "")
    return int(parts[1]) if parts else -1
