"""Lets a client's decisions on a stream run one after the other. Of those that ran at once, all but one would meet a conflict."""

import threading
import time
from collections import OrderedDict
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from ._decisions import Decision
from ._types import UnavailableError

# The conditions of an append keep a decision correct, so a turn may lapse. Then a slow function, or one that waits for another
# decision, holds up the others only briefly. Waiting for the log does not count, because conflicts would make a slow log slower.
TURN_SECONDS = 1


@dataclass(slots=True, eq=False)
class _Place:
    decision: Decision
    wake: Callable[[], object]
    has_turn: bool = False

    def lapses(self, now: float) -> float:
        """The earliest time at which its turn can lapse."""
        return (self.decision.called_at or now) + TURN_SECONDS


class DecisionQueue:
    """A decision queues for all its streams in one step, so no two can wait for each other. Thread-safe."""

    def __init__(self) -> None:
        self._lock = threading.RLock()  # a signal handler may decide
        self._places: dict[str, OrderedDict[_Place, None]] = {}

    @contextmanager
    def place(self, decision: Decision, wake: Callable[[], object]) -> Iterator[Iterator[float]]:
        """Gives the seconds of each wait before the turn, which lasts until the block ends. `wake` must cut a wait short."""
        place = _Place(decision, wake)
        try:
            with self._lock:
                for stream in decision.streams:
                    self._places.setdefault(stream, OrderedDict())[place] = None
                self._begin_if_first(place)
            yield self._waits(place, decision.deadline)
        finally:
            self._leave(place)

    def _waits(self, place: _Place, deadline: float) -> Iterator[float]:
        """The waiting decisions end the turns that have lapsed, so the queue needs no timer."""
        while True:
            now = time.monotonic()
            with self._lock:
                for first in self._firsts(place):
                    if first is not place and first.lapses(now) <= now:
                        self._leave(first)
                if place.has_turn:
                    return
                due = min(first.lapses(now) for first in self._firsts(place))
            if now >= deadline:
                raise UnavailableError("Timed out behind this client's earlier decisions on the same streams")
            yield min(due, deadline) - now

    def _leave(self, place: _Place) -> None:
        with self._lock:
            for stream in place.decision.streams:
                if place in (places := self._places.get(stream, OrderedDict())):
                    del places[place]
                    if not places:
                        del self._places[stream]
            for first in self._firsts(place):
                self._begin_if_first(first)

    def _begin_if_first(self, place: _Place) -> None:
        if not place.has_turn and self._firsts(place) == {place}:
            place.has_turn = True
            place.wake()

    def _firsts(self, place: _Place) -> set[_Place]:
        """The first place in the queue of each of its streams."""
        return {next(iter(places)) for stream in place.decision.streams if (places := self._places.get(stream))}
