"""The queue of appends. Those that wait share one request, and each has its own outcome."""

import time
from collections import deque
from collections.abc import Callable
from typing import Any

from ._history import History
from ._nodes import FINAL_FOR_ALL_TRIES, Answer, Failure, Nodes, Tries, judge
from ._order import CallOrder
from ._steps import Steps, T
from ._types import Appended, LogError, OutcomeUnknownError, RefusedError, UnavailableError
from ._witness import Witness

# The limits of one request. A longer append has a request of its own.
REQUEST_APPENDS = 1_000
REQUEST_MESSAGES = 10_000
REQUEST_BYTES = 1 << 20

# From these on, the queue is full.
QUEUE_APPENDS = 10_000
QUEUE_BYTES = 16 << 20

# The age up to which a known offset is good enough to tell a node when an append was first sent.
KNOWN_SECONDS = 5

# A node has not tried this append, because an earlier one must be repeated.
SKIPPED = 424

NOT_SENT = "Not sent: earlier calls of this client have had no answer in time"
BEHIND_FAILED_ERASURE = "Not sent: an earlier erasure of this client has had no answer"


class Pending:
    """One append, from its call to its outcome."""

    __slots__ = (
        "members", "key", "has_own_key", "count", "since", "may_be_stored", "patience", "deadline", "outcome", "notify", "number",
        "witness",
    )

    def __init__(self, members: bytes, count: int, key: str, has_own_key: bool, since: int | None) -> None:
        self.members = members  # of its line, with the closing brace
        self.count = count
        self.key = key
        self.has_own_key = has_own_key
        self.since = since  # an offset that the log had reached before the first try
        self.may_be_stored = since is not None
        self.deadline = 0.0
        self.patience = 0.0  # until the first try, each success of the queue moves the deadline this far ahead
        self.outcome: Appended | LogError | None = None
        self.notify: Callable[[], object] = bool
        self.number = 0  # in the order of the calls
        self.witness: Witness | None = None  # of the reads on which its conditions depend

    def line(self) -> bytes:
        """A node that has forgotten keys since that offset refuses a repeat, instead of storing it twice."""
        return b'{"since":%d,%s\n' % (self.since or 0, self.members) if self.may_be_stored else b"{%s\n" % self.members

    def unknown(self, why: str) -> OutcomeUnknownError:
        return OutcomeUnknownError(f"The append may be stored. {why}", self.key, self.since)

    def result(self) -> Appended:
        if isinstance(self.outcome, Appended):
            return self.outcome
        raise self.outcome or self.unknown("It has no answer yet")


class AppendQueue:
    """One request is under way at a time, so the log gets the appends in their order. Not thread-safe."""

    def __init__(self, nodes: Nodes, last_entry: str = "") -> None:
        self._nodes = nodes
        self._last_entry = last_entry  # a log without this entry refuses each append
        self._waiting: deque[Pending] = deque()  # also those that have an outcome, until they reach the front
        self._tries = Tries(nodes)
        self._request_appends = REQUEST_APPENDS
        self._succeeded = float("-inf")
        self._bytes = 0
        self._failed_erasures = 0
        self.size = 0
        self.order = CallOrder()

    def add(self, append: Pending, is_last: bool = False) -> None:
        """A closed client still sends the last position of a consumer."""
        if self.size == 0:
            self._tries = Tries(self._nodes)
        append.number = self.order.begin()
        self.size += 1
        self._bytes += len(append.members)
        if self._nodes.is_closed and not is_last:
            self.give_up(append, "The client is closed")
        else:
            self._waiting.append(append)

    def held(self) -> Pending | None:
        """The next append, if an erasure keeps it back."""
        while self._waiting and self._waiting[0].outcome is not None:
            self._waiting.popleft()
        return self._waiting[0] if self._waiting and self.order.is_held(self._waiting[0].number) else None

    def erasing(self, steps: Steps[T], called: float, patience: float) -> Steps[T]:
        """An erasure whose turn has come. As for an append, the wait has not counted while earlier calls got their answers."""
        if time.monotonic() > max(called, self._succeeded) + patience:
            raise UnavailableError(NOT_SENT)
        try:
            erased = yield from steps
        except RefusedError:
            self._succeeded = time.monotonic()
            raise
        except (TypeError, ValueError):  # a wrong argument, so nothing is sent
            raise
        except BaseException:  # it may still arrive, and would erase the appends that wait behind it
            self._failed_erasures += 1
            self.give_up_all(BEHIND_FAILED_ERASURE)
            raise
        self._succeeded = time.monotonic()
        return erased

    def unless_erasure_fails(self, steps: Steps[T]) -> Steps[T]:
        """For a call that begins to wait now, and must not follow an erasure without an answer."""
        failed_before = self._failed_erasures

        def checked() -> Steps[T]:
            if self._failed_erasures > failed_before:
                raise UnavailableError(BEHIND_FAILED_ERASURE)
            return (yield from steps)

        return checked()

    def is_full(self) -> bool:
        return self.size >= QUEUE_APPENDS or self._bytes >= QUEUE_BYTES

    def seconds_left(self, append: Pending) -> float:
        """A wait behind other appends does not count while those succeed."""
        return max(append.deadline, self._succeeded + append.patience) - time.monotonic()

    def give_up(self, append: Pending, why: str = "") -> LogError | None:
        """Ends an append without an answer. Returns its error; None if it has succeeded before."""
        why = why or self._tries.why()
        self._settle(append, append.unknown(why) if append.may_be_stored else UnavailableError(why))
        return append.outcome if isinstance(append.outcome, LogError) else None

    def give_up_all(self, why: str = "") -> None:
        while self._waiting:
            self.give_up(self._waiting.popleft(), why)

    def _settle(self, append: Pending, outcome: Appended | LogError) -> None:
        if append.outcome is None:
            append.outcome = outcome
            self.size -= 1
            self._bytes -= len(append.members)
            append.notify()
            self.order.end(append.number)

    def _refuse(self, append: Pending, refusal: RefusedError) -> None:
        is_final = not append.may_be_stored or refusal.status in FINAL_FOR_ALL_TRIES
        self._settle(append, refusal if is_final else append.unknown(f"Its repeat is refused. {refusal}"))

    def attempt(self, deadline: float) -> Steps[None]:
        """Sends the first appends once."""
        tries = self._tries
        try:
            yield from tries.pause(deadline)
            yield from self._nodes.survey(deadline)
            if self.size > 0 and time.monotonic() < deadline and (yield from self._knows_offset(tries, deadline)):
                yield from self._send(tries, self._next_request(), deadline)
        except RefusedError as refusal:  # of the question for the offset
            for append in self._next_request():
                self._refuse(append, refusal)
        if tries is self._tries and tries.is_hopeless():
            self.give_up_all()

    def _knows_offset(self, tries: Tries, deadline: float) -> Steps[bool]:
        if time.monotonic() - self._nodes.known[1] <= KNOWN_SECONDS:
            return True
        state = yield from tries.next("v1/cluster", deadline)
        if isinstance(state, Failure):
            return False
        self._nodes.known = (state.body.get("committed", 0), time.monotonic())
        self._nodes.prefer(state.body.get("primary", ""))
        return True

    def _next_request(self) -> list[Pending]:
        request: list[Pending] = []
        size = messages = 0
        logs: set[str] = set()  # a request names only one place
        while self._waiting and len(request) < self._request_appends:
            append = self._waiting[0]
            if append.outcome is None:
                size, messages = size + len(append.members), messages + append.count
                if append.witness is not None:
                    logs.add(append.witness.history.log_id)
                is_full = size > REQUEST_BYTES or messages > REQUEST_MESSAGES or len(logs) > 1
                if self.order.is_held(append.number) or request and is_full:
                    break
                request.append(append)
            self._waiting.popleft()
        self._waiting.extendleft(reversed(request))
        return request

    def _send(self, tries: Tries, request: list[Pending], deadline: float) -> Steps[None]:
        if not request:
            return
        body = b"".join(append.line() for append in request)
        furthest = max((append.witness for append in request if append.witness), key=lambda one: one.end, default=Witness())
        headers = {"Log-Place": furthest.place(), "Log-Last-Entry": self._last_entry}
        before = [append.may_be_stored for append in request]
        for append in request:
            append.deadline, append.patience = max(append.deadline, self._succeeded + append.patience), 0
            append.since = self._nodes.known[0] if append.since is None else append.since
            append.may_be_stored = True

        def stored_nothing() -> None:
            for append, may_be_stored in zip(request, before):
                append.may_be_stored = may_be_stored

        try:
            answer = yield from tries.next("v1/appends", deadline, body=body, headers=headers, lines=len(request))
        except RefusedError as refusal:
            stored_nothing()
            if len(request) > 1 and refusal.status in (400, 409, 413):  # the cause may be one append, or a lower limit of the log
                self._request_appends = len(request) // 2
            else:
                for append in request:
                    self._refuse(append, refusal)
            return
        if isinstance(answer, Answer):
            self._read(tries, answer, list(zip(request, before)))
        elif not answer.may_be_stored:
            stored_nothing()

    def _read(self, tries: Tries, answer: Answer, request: list[tuple[Pending, bool]]) -> None:
        failure = None
        size = self.size
        for (append, may_have_been_stored), line in zip(request, answer.body["lines"]):
            append.may_be_stored = may_have_been_stored
            try:
                unfinished = self._read_line(append, line, answer.history)
            except RefusedError as refusal:
                self._refuse(append, refusal)
                continue
            if unfinished is not None:
                append.may_be_stored |= unfinished.may_be_stored
                failure = failure or unfinished
        if self.size < size:
            self._succeeded = time.monotonic()
            self._request_appends = min(REQUEST_APPENDS, 2 * self._request_appends)
            tries.succeeded()
        if failure is not None:
            tries.failed(failure)

    def _read_line(self, append: Pending, line: dict[str, Any], history: History) -> Failure | None:
        status = line.get("status", 200 if line.get("satisfied", True) else 202)
        if status == SKIPPED:
            return Failure(f"{status} {line.get('detail')}")
        if status != 200:
            return judge(status, line)
        stored = Appended(line["offset"], line.get("count", 1), history.origin_of(line["offset"]))
        if append.witness is not None:
            append.witness.passed(history, stored.offset + stored.count)
        self._settle(append, stored)
        if not append.has_own_key:  # the caller's key may give an old offset
            self._nodes.known = (line["offset"], time.monotonic())
        return None


def append_alone(nodes: Nodes, append: Pending, last_entry: str = "", is_last: bool = False) -> Steps[Appended]:
    """For an append that must not wait behind others, such as the renewal of a lease."""
    queue = AppendQueue(nodes, last_entry)
    queue.add(append, is_last)
    while append.outcome is None:
        if queue.seconds_left(append) > 0:
            yield from queue.attempt(append.deadline)
        else:
            queue.give_up(append)
    return append.result()
