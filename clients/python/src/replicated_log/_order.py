"""The order of the calls that change the log."""

from collections import deque
from collections.abc import Callable


class CallOrder:
    """An erasure waits for the earlier appends, which it must erase, and keeps the later ones back. Not thread-safe."""

    def __init__(self) -> None:
        self._next = 0
        self._first = 0  # all calls below this number have their outcomes
        self._open: set[int] = set()
        self._erasures: deque[int] = deque()
        self._waiters: dict[int, list[Callable[[], object]]] = {}

    def begin(self, is_erasure: bool = False) -> int:
        """Returns the number of a new call."""
        number, self._next = self._next, self._next + 1
        self._open.add(number)
        if is_erasure:
            self._erasures.append(number)
        return number

    def end(self, number: int) -> None:
        self._open.discard(number)
        while self._erasures and self._erasures[0] not in self._open:
            self._erasures.popleft()
        while self._first < self._next and self._first not in self._open:
            self._first += 1
            for wake in self._waiters.pop(self._first, ()):
                wake()

    def is_held(self, number: int) -> bool:
        return bool(self._erasures) and self._erasures[0] < number

    def behind_erasures(self) -> int:
        """A number whose turn comes once no erasure is left."""
        return self._erasures[-1] + 1 if self._erasures else 0

    def is_turn(self, number: int) -> bool:
        return number <= self._first

    def at_turn(self, number: int, wake: Callable[[], object]) -> None:
        """Calls `wake` once the calls before this one have their outcomes."""
        if self.is_turn(number):
            wake()
        else:
            self._waiters.setdefault(number, []).append(wake)
