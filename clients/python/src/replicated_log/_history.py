"""A log and its ancestors."""

import re
from typing import NamedTuple

_FORK = re.compile(r"([0-9]+)/([^,\s]+)")


class History(NamedTuple):
    """A restore gives a log a new id. It has the entries of each ancestor below the offset of that fork."""

    log_id: str = ""  # empty while it is unknown
    forks: tuple[tuple[int, str], ...] = ()  # the oldest ancestor first

    @classmethod
    def parse(cls, log_id: str, forks: str) -> "History":
        """From the headers `Log-Id` and `Log-Forks`."""
        return cls(log_id, tuple((int(offset), ancestor) for offset, ancestor in _FORK.findall(forks)))

    def origin_of(self, offset: int) -> str:
        """The log in which an entry was first appended."""
        for fork, ancestor in self.forks:
            if offset < fork:
                return ancestor
        return self.log_id

    def descends_from(self, other: "History") -> bool:
        return any(ancestor == other.log_id for _, ancestor in self.forks)

    def place(self, end: int) -> str:
        """The `Log-Place` of a request that depends on the entries below an offset."""
        return ",".join(f"{offset}/{log_id}" for offset, log_id in (*self.forks, (end, self.log_id)))
