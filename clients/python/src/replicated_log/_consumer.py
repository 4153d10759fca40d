"""One instance of a consumer. docs/internals/positions.md has the rules, and the format of a position."""

import math
import os
import re
import secrets
import socket
import time
import uuid
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from types import AsyncGeneratorType, GeneratorType
from typing import Any, Literal

from ._appends import Pending, append_alone
from ._calls import PAGE_ENTRIES, POLL_MS, Calls, Page, path_of
from ._nodes import LOGGER, HopelessError, Warnings, backoff
from ._position import HOLD, MAX_LEASE_MS, is_retrying, parse, pruned, records_done
from ._steps import Call, Pause, Steps, Stopped, WrongFunctionError
from ._types import (
    ConflictError,
    Delivery,
    Entry,
    HandlerUnavailableError,
    LogError,
    LogReplacedError,
    OutcomeUnknownError,
    RefusedError,
    TrimmedError,
    UnavailableError,
)
from ._values import text_of
from ._witness import Witness

# A position that saves much of the handler's time does not wait for its period. Each entry counts as some work.
MUCH_WORK_MS = 1_000
ENTRY_WORK_MS = 10
MIN_PERIOD_SECONDS = 1

# The log stores the key with each position, where a UUID would be a sixth of the bytes.
KEY_BYTES = 9

REFRESH_SECONDS = 3_600
REQUEST_SECONDS = 10
RELEASE_SECONDS = 5

# A handler counts as held up after so many leases; by default that is a minute.
HANGING_LEASES = 4
HEAD_START_MS = 500
MAX_SUSPECTS = 1_000
MAX_COPIED_CHARACTERS = 100_000
MAX_ERROR_CHARACTERS = 1_000
FATAL = "the instance ended or fell silent while it handled the entry"

# An entry that was read longer ago may be erased by now.
FRESH_SECONDS = 0.5
MIN_PAGE_ENTRIES = 16

_OF_OWNER = ("owner", "leaseMs", "serial", "aware", "waiting", "takeOvers")


@dataclass(frozen=True, slots=True)
class Options:
    """The arguments of `consume`."""

    attempts: int | None
    lease: float
    pause_after: int | None
    start: Literal["oldest", "end"]
    erasures: bool
    position_period: float

    def __post_init__(self) -> None:
        if self.attempts is not None and self.attempts < 1 or not 1 <= self.lease <= 3_600:
            raise ValueError("attempts must be at least 1, and the lease from 1 to 3,600 s")
        if self.pause_after is not None and self.pause_after < 1 or self.start not in ("oldest", "end"):
            raise ValueError('pause_after must be at least 1, and start "oldest" or "end"')
        if not 1 <= self.position_period <= 30:
            raise ValueError("position_period must be from 1 to 30 s")


@dataclass(frozen=True, slots=True)
class _Update:
    """The append of a position, with the start and the grace of its lease."""

    append: Pending
    position: dict[str, Any]
    sent: float
    grace: float


class Consumer:
    """Not thread-safe. While the handler runs, only `_renew` uses this object."""

    def __init__(
        self,
        calls: Calls,
        name: str,
        streams: str,
        handler: Callable[[Delivery], Any],
        options: Options,
        is_stopped: Callable[[], bool],
    ) -> None:
        if not re.fullmatch(r"[A-Za-z0-9_.~:-]{1,191}", name):
            raise ValueError(f"Invalid name of a consumer {name!r}: expected 1 to 191 of the characters A-Z a-z 0-9 - _ . ~ :")
        self._own, self._failed = f"consumer:{name}", f"failed:{name}"
        if streams in (self._own, self._failed):
            raise ValueError(f"Consumer {name} cannot read its own stream {streams}")
        path_of(streams)
        self._calls, self._name, self._streams, self._handler = calls, name, streams, handler
        self._options, self._lease, self._is_stopped = options, options.lease, is_stopped
        host = re.sub(r"[^!-~]", "_", socket.gethostname())[:250]
        self._self = f"{host}/{os.getpid()}/{uuid.uuid4().hex[:12]}"
        self._warnings = Warnings(f"Consumer {name}")
        self._serial = 0

        self._witness = Witness()
        self._expected = 0  # the position's stream has no known entry from this offset on
        self._stored: dict[str, Any] = {}  # empty before the first position in this log
        self._position: dict[str, Any] = {}  # the next one to store
        self._sent = float("-inf")  # when this instance sent the stored position; its lease starts then
        self._watched = float("-inf")  # when it last looked for the position of another writer
        self._handled_end = 0  # the handler may have had entries below this offset
        self._has_progress = False
        self._work_ms = 0.0  # of the handler, since the stored position
        self._grace = 0.0  # the seconds that the stored position has added to the lease
        self._suspects = 0  # so many entries below `_suspect_end` may have ended the previous owner
        self._suspect_end = 0
        self._errors: dict[str, str] = {}  # by the offset of the failing entry
        self._page_entries = PAGE_ENTRIES
        self._interruption: LogError | None = None  # of a renewal beside the handler
        self._cancelled: _Update | None = None  # it may be stored, and would then make the next one a conflict
        self._unstored = (0, range(0))  # the generation and the offsets that this instance has handled, but could not store
        self._call: tuple[int, float] | None = None  # the offset that the handler has, and since when

    def run(self) -> Steps[None]:
        self._calls.consumers[self] = self._failure
        try:
            while True:
                yield from self._turn()
        except GeneratorExit:
            raise
        except BaseException as end:  # also Ctrl-C, and the cancellation of a task
            with suppress(LogError):
                yield from self._finish_cancelled()
                if self._stored.get("owner") == self._self:
                    yield from self._release()
            if not isinstance(end, Stopped):
                raise
        finally:
            del self._calls.consumers[self]

    def _failure(self) -> dict[str, str]:
        """Any thread may call this method."""
        is_failing = "failing" in self._position and self._stored.get("owner") == self._self
        errors = [f"the entry at offset {offset} fails: {error}" for offset, error in self._errors.items() if is_failing]
        call = self._call
        if call is not None and (seconds := time.monotonic() - call[1]) > HANGING_LEASES * self._lease:
            errors = [f"the handler of offset {call[0]} has not returned for {seconds:.0f} s"]
        why = self._warnings.failure or "".join(errors)
        return {self._name: why} if why else {}

    def _turn(self) -> Steps[None]:
        """From a read of the position until anything unexpected happens."""
        try:
            last = yield from self._load()
            if last is not None:
                yield from self._stand_by(last)
                yield from self._take_over()
                while True:
                    yield from (self._retry() if is_retrying(self._position) else self._work())
        except ConflictError:
            pass
        except LogReplacedError as replaced:
            self._warn_of_loss(replaced.lost_from)
            self._witness, self._stored, self._position, self._unstored = Witness(), {}, {}, (0, range(0))
        except HopelessError:
            raise
        except (UnavailableError, OutcomeUnknownError, RefusedError) as error:
            # A token may be renewed late.
            if isinstance(error, RefusedError) and not (error.status == 401 and self._witness.history.log_id):
                raise
            self._warnings.failing(error)
            yield Pause(1)

    def _warn_of_loss(self, fork: int | None) -> None:
        """The loss of later entries, such as its own positions, is no news to the handler."""
        passed, self._handled_end = self._handled_end, 0
        if fork is None:
            LOGGER.warning("Consumer %s starts over at the position in the log: the log was rolled back or replaced", self._name)
        elif fork < passed:
            lost = f"the entries from offset {fork} to before {passed}"
            LOGGER.warning("Consumer %s starts over at its position in the log, which has lost %s", self._name, lost)

    # --- positions

    def _page(self, streams: str, query: dict[str, object]) -> Steps[Page]:
        if self._options.erasures and streams == self._streams:
            query = {**query, "erasures": "show"}
        page = yield from self._calls.page(streams, self._witness, query, self._calls.deadline(REQUEST_SECONDS), self._is_stopped)
        if "waiting" not in self._position:
            self._warnings.working()
        return page

    def _load(self) -> Steps[Page | None]:
        """Returns the read of the position, or None while a command is changing it."""
        last = yield from self._page(self._own, {"from": "last"})
        self._expected = last.next
        try:
            found = parse(last.entries[0].offset, last.entries[0].message) if last.entries else {"deleted": True}
        except ValueError as error:
            if str(error) != HOLD:
                raise self._unusable(f"has no valid position ({error})") from None
            self._warnings.failing("a command is changing its position; if that command has failed, repeat it")
            yield Pause(0.5)
            return None
        if found.pop("deleted", False):
            if self._stored and last.entries:
                self._stored = {}
                raise RefusedError(f"Consumer {self._name} was deleted", type="deleted")
            found = self._position or {"generation": 0, **found, "streams": self._streams, "next": self._first_offset(last)}
        if found["streams"] != self._streams:
            raise self._unusable(f"has a position in {found['streams']}, not in {self._streams}")

        # A copy of this instance's own position is no reason to repeat the entries behind it. Neither is a take-over:
        # instances whose handler outlasts the lease would pass that entry to each other for ever.
        is_own = bool(self._position) and found.get("owner") == self._self
        is_same = is_own and found.get("generation") == self._position.get("generation")
        if self._stored.get("owner") == self._self:
            self._unstored = (self._position.get("generation", 0), range(self._stored["next"], self._position["next"]))
        generation, handled = self._unstored
        is_handled = "owner" in found and found.get("generation", 0) == generation and found["next"] in handled
        self._unstored = self._unstored if is_handled else (0, range(0))
        done = handled.stop if is_handled else max(found["next"], self._position["next"]) if is_same else found["next"]
        self._stored, self._position = found, {**found, "next": done}
        self._handled_end = self._handled_end if is_same else done
        self._position.pop("waiting", None)
        if done > found["next"]:
            self._position.pop("attempts", None)
        if not is_same or done > found["next"]:
            self._position.pop("failing", None)
        return last

    def _first_offset(self, last: Page) -> int:
        """Where a consumer without a position begins. One whose position was erased is not new."""
        is_at_end = self._options.start == "end" and not last.body.get("erased")
        offset: int = last.body["committed" if is_at_end else "start"]
        if is_at_end:
            LOGGER.warning("Consumer %s has no position, and begins at the end of the log, at offset %s", self._name, offset)
        elif last.body.get("erased") or offset > 0:
            LOGGER.warning("Consumer %s has no position, and the log starts at offset %s", self._name, offset)
        return offset

    def _unusable(self, why: str) -> RefusedError:
        rewind = f"replicated-log consumers rewind {self._name} --streams '{self._streams}' --to OFFSET"
        return RefusedError(f"Consumer {self._name} {why}; use another name, or run: {rewind}", type="invalid-position")

    def _store(self, changes: dict[str, Any] = {}, record: str = "", seconds: float = REQUEST_SECONDS) -> Steps[None]:
        """Stores the position with these changes, behind the record of a failed entry. A failure changes nothing."""
        yield from self._finish_cancelled()
        self._serial += 1
        grace = 0 if record else self._next_grace()
        lease_ms = min(MAX_LEASE_MS, round((self._lease + grace) * 1000))
        own = {"owner": self._self, "leaseMs": lease_ms, "serial": self._serial, "aware": self._self}
        position = pruned({**self._position, **own, "erasures": self._options.erasures, **changes})
        if "failing" in position and "owner" in position:  # the primary keeps errors only in memory
            yield from self._calls.nodes.tell(f"v1/consumers/{self._name}/errors", text_of(self._errors).encode())
        values = {self._failed: [record], self._own: [text_of(position)]} if record else {self._own: [text_of(position)]}
        sent = time.monotonic()
        key = secrets.token_urlsafe(KEY_BYTES)
        append = self._calls.pending(values, seconds, key=key, expect={self._own: self._expected}, witness=self._witness)
        yield from self._send(_Update(append, position, sent, grace), is_last="owner" not in position)

    def _send(self, update: _Update, is_last: bool) -> Steps[None]:
        try:
            stored = yield from append_alone(self._calls.nodes, update.append, self._witness.last_entry, is_last)
        except BaseException as error:
            self._cancelled = None if isinstance(error, Exception) else update
            raise
        self._expected, self._sent, self._grace = stored.offset + stored.count, update.sent, update.grace
        self._stored, self._position, self._has_progress, self._work_ms = update.position, dict(update.position), False, 0

    def _finish_cancelled(self) -> Steps[None]:
        """Repeats an append that a cancellation or Ctrl-C has cut short. Its key makes the log store it only once."""
        update, self._cancelled = self._cancelled, None
        if update is not None:
            update.append.deadline = time.monotonic() + RELEASE_SECONDS
            yield from self._send(update, is_last=True)

    def _next_grace(self) -> float:
        """Little work delays the next position. A standby sees unread entries meanwhile, so the lease grows by that delay."""
        has_little_work = 0 < self._work_ms / 1000 < (time.monotonic() - self._sent) / 2
        return max(0, min(self._options.position_period, self._lease / 2) - MIN_PERIOD_SECONDS) if has_little_work else 0

    def _progress_due(self) -> float:
        has_trouble = "failing" in self._stored or "waiting" in self._stored or is_retrying(self._stored)
        is_urgent = has_trouble or self._work_ms >= MUCH_WORK_MS
        return self._sent + (0 if is_urgent else self._grace) + min(MIN_PERIOD_SECONDS, self._lease / 2)

    def _is_renewal_due(self) -> bool:
        return time.monotonic() >= self._sent + self._grace + self._lease / 3

    def _release(self) -> Steps[None]:
        yield from self._store(dict.fromkeys((*_OF_OWNER, "attempts")), seconds=RELEASE_SECONDS)

    def _watch(self, wait_ms: int) -> Steps[None]:
        """Waits, and ends the turn if another writer stores a position."""
        self._watched = time.monotonic()
        try:
            if not (yield from self._page(self._own, {"from": self._expected, "limit": 1, "waitMs": wait_ms})).entries:
                return
        except TrimmedError:
            pass
        raise ConflictError("The position has changed")

    def _renew(self) -> Steps[None]:
        """Runs beside the handler."""
        if self._interruption is None and self._is_renewal_due():
            try:
                yield from self._store()
            except LogError as error:
                self._interruption = error
                LOGGER.warning("Consumer %s failed to renew its lease, so its entry may be repeated: %s", self._name, error)

    # --- ownership

    def _stand_by(self, last: Page) -> Steps[None]:
        """Returns once this instance may take over. Only time in which the owner has work, and the log answers, counts."""
        if self._stored.get("owner") != self._self:
            self._suspects = 0
        if self._stored.get("owner") in (None, "", self._self) or not last.entries:
            return
        lease_ms, stored_ms = self._stored.get("leaseMs", 0), last.entries[0].timestamp
        is_stale = self._serial == 0 and time.time() * 1000 >= stored_ms + 2 * lease_ms
        refresh = time.monotonic() + REFRESH_SECONDS
        offset, unread_ms = self._stored["next"], None
        while unread_ms is None:
            yield from self._watch(HEAD_START_MS)
            try:
                page = yield from self._page(self._streams, {"from": offset, "limit": 100})
                unread_ms = next((entry.timestamp for entry in page.entries if self._reads(entry.stream)), None)
                offset = page.next
            except TrimmedError:
                unread_ms = stored_ms
            if unread_ms is None and (is_retrying(self._stored) or time.monotonic() >= refresh):
                unread_ms = stored_ms
        was_idle = unread_ms >= stored_ms + lease_ms
        part_ms = min(POLL_MS, lease_ms // 6 + 1)
        for _ in range(0, HEAD_START_MS if was_idle or is_stale else lease_ms, part_ms):
            yield from self._watch(part_ms)
        if self._options.attempts is not None and not was_idle and not self._stored.get("waiting"):
            self._suspects = MAX_SUSPECTS

    def _take_over(self) -> Steps[None]:
        is_new = self._stored.get("owner") != self._self
        self._work_ms = 0  # no grace: a person waits for the first progress after a start or an operator's change
        yield from self._store({"takeOvers": None})
        if is_new:
            self._suspect_end = self._expected
            LOGGER.info("Consumer %s is active as %s, from offset %s", self._name, self._self, self._position["next"])

    def _reads(self, stream: str) -> bool:
        """A consumer reads the streams of consumers only if it asks for them, and never its own."""
        if not stream.startswith(("consumer:", "failed:")):
            return True
        return stream not in (self._own, self._failed) and self._streams.startswith(stream.partition(":")[0] + ":")

    # --- entries

    def _work(self) -> Steps[None]:
        """Handles one page."""
        offset = self._position["next"]
        left_ms = math.ceil(1000 * (self._progress_due() - time.monotonic())) if self._has_progress else POLL_MS
        try:
            query: dict[str, object] = {"limit": self._page_entries, "waitMs": max(0, min(left_ms, POLL_MS))}
            page = yield from self._page(self._streams, {"from": offset, **query})
        except TrimmedError as trimmed:
            return (yield from self._pass_trim({"next": trimmed.start}, trimmed.start))
        if offset == 0 and page.body["start"] > 0:  # from 0, a node is silent about a stream that it has forgotten
            return (yield from self._pass_trim({"next": page.body["start"]}, page.body["start"]))
        stale = time.monotonic() + FRESH_SECONDS
        self._page_entries = min(PAGE_ENTRIES, 2 * self._page_entries)
        for count, entry in enumerate(page.entries):
            self._position["next"] = entry.offset
            if count > 0 and time.monotonic() > stale:
                self._page_entries = max(MIN_PAGE_ENTRIES, count)
                return
            if entry.offset in self._position.get("aside", ()):
                self._has_progress = True
            elif self._reads(entry.stream):
                yield from self._handle(entry, entry.offset, self._position.get("generation", 0), {"next": entry.offset + 1})
        self._position["next"] = page.next
        if time.monotonic() >= (self._progress_due() if self._has_progress else self._sent + REFRESH_SECONDS):
            yield from self._store({"attempts": 0})
        elif time.monotonic() >= max(self._sent, self._watched) + MIN_PERIOD_SECONDS:
            yield from self._watch(0)

    def _pass_trim(self, passed: dict[str, Any], start: int) -> Steps[None]:
        LOGGER.warning("Consumer %s may have lost entries below offset %s: the log was trimmed", self._name, start)
        yield from self._store({**passed, "lostBelow": start, "attempts": 0})

    def _retry(self) -> Steps[None]:
        """Handles one page of the failed entries that an operator has asked for, or one chosen entry."""
        offset, until = self._position.get("retried", 0), self._position.get("retryUntil", 0)
        if 0 < until <= offset:
            return (yield from self._store({"retryUntil": 0, "attempts": 0}))
        if not until:
            offset = self._position["retryOnly"][0]
            until = offset + 1
        try:
            page = yield from self._page(self._failed, {"from": offset, "limit": min(PAGE_ENTRIES, until - offset)})
        except TrimmedError as trimmed:
            return (yield from self._pass_trim(records_done(self._position, trimmed.start), trimmed.start))
        for record in page.entries:
            if record.offset < until and record.offset not in self._position.get("closed", ()):
                self._position.update(records_done(self._position, record.offset))
                failed = max(0, self._position.get("failed", 0) - 1)
                passed = {**records_done(self._position, record.offset + 1), "failed": failed}
                entry = yield from self._original(record)
                if entry is None:
                    self._position.update(passed)
                else:
                    yield from self._handle(entry, record.offset, -record.offset, passed)
        self._position.update(records_done(self._position, min(until, page.next)))
        self._has_progress = True

    def _original(self, record: Entry) -> Steps[Entry | None]:
        """The entry that a record names; its copy after a trim; None if it is erased or lost."""
        named = record.data
        if not isinstance(named, dict) or type(named.get("offset")) is not int or not isinstance(named.get("stream"), str):
            return None
        try:
            return (yield from self._reread(named["stream"], named["offset"]))
        except TrimmedError:
            if isinstance(named.get("message"), str):
                origin = self._witness.history.origin_of(named["offset"])
                return Entry(origin, named["offset"], record.timestamp, named["stream"], "", False, named["message"])
            self._position["lostBelow"] = max(self._position.get("lostBelow", 0), record.offset + 1)
            return None

    def _reread(self, stream: str, offset: int) -> Steps[Entry | None]:
        page = yield from self._page(stream, {"from": offset, "limit": 1})
        if page.body["start"] > offset:
            raise TrimmedError("The entry is trimmed", page.body["start"])
        return next((entry for entry in page.entries if entry.offset == offset), None)

    def _handle(self, entry: Entry, place: int, generation: int, passed: dict[str, Any]) -> Steps[None]:
        """Repeats an entry until it is handled, set aside or erased. `passed` are the position's members behind it."""
        is_suspect = self._suspects > 0 and place < self._suspect_end
        is_kept = entry.erasure and self._options.erasures  # set aside, it would leave its copies
        # A retried entry must not stop the consumer.
        limit = None if is_kept else self._options.attempts or (1 if generation < 0 else None)
        failing = {"offset": entry.offset, **({"record": place} if generation < 0 else {})}
        failures, outages, why = self._failures_so_far(failing), 0, FATAL
        if is_suspect and self._suspects == MAX_SUSPECTS:
            failures = self._stored.get("attempts", 0) or min(1, (limit or 1) - 1)
            if self._stored.get("attempts"):
                self._note_failing(failing, failures, FATAL)
        self._suspects = self._suspects - 1 if is_suspect else 0

        while limit is None or failures < limit:
            if self._is_stopped():
                raise Stopped
            # The next owner counts these attempts if the entry ends this process.
            self._position["attempts"] = max(2, failures + 1) if is_suspect else 0
            is_due = self._has_progress and time.monotonic() >= self._progress_due()
            if is_suspect or self._stored.get("attempts") or is_due or self._is_renewal_due():
                yield from self._store()
            error = yield from self._deliver(entry, generation, failures + 1)
            if error is None:
                passed = passed if generation < 0 else {**passed, "inARow": 0}
                break
            if self._is_stopped():
                raise Stopped
            outage = _outage(error)
            if not outage:
                outage, why = "" if generation < 0 else self._pause(), f"{type(error).__name__}: {error}"
                failures += 0 if outage else 1
                self._note_failing(failing, failures, why)
            if outage:
                self._warnings.failing(f"its handler is unavailable: {outage}")
                outages += 1
                pause = backoff(0.25, 5, outages - 1)
            else:
                LOGGER.warning("Consumer %s: attempt %s at offset %s failed", self._name, failures, entry.offset, exc_info=error)
                pause = 0 if failures == limit else backoff(1, 60, failures - 1)
            yield from self._wait(pause, outage)
            with suppress(TrimmedError):
                if not is_kept and (yield from self._reread(entry.stream, entry.offset)) is None:
                    break
        else:
            if generation >= 0 and self._options.pause_after:
                passed = {**passed, "inARow": self._position.get("inARow", 0) + 1}
            return (yield from self._set_aside(entry, failures, why, passed))

        self._position.update(passed, attempts=0)
        self._position.pop("waiting", None)
        self._position.pop("failing", None)
        self._has_progress = True
        self._raise_interruption()

    def _failures_so_far(self, failing: dict[str, int]) -> int:
        """An operator's change of another entry ends the turn, and must not restart the count."""
        listed = self._position.get("failing")
        attempts = listed[0].get("attempts") if isinstance(listed, list) and listed and isinstance(listed[0], dict) else None
        is_same = type(attempts) is int and listed == [{**failing, "attempts": attempts}]
        return min(int(attempts or 0), (self._options.attempts or 2**31) - 1) if is_same and "record" not in failing else 0

    def _note_failing(self, failing: dict[str, int], failures: int, error: str) -> None:
        self._position["failing"] = [{**failing, "attempts": failures}]
        self._errors = {str(failing["offset"]): _printable(error, MAX_ERROR_CHARACTERS)}

    def _pause(self) -> str:
        """Why a failure counts as an outage; empty if it does not."""
        count, limit = self._position.get("inARow", 0), self._options.pause_after
        return f"{count} entries in a row were set aside, and the next one fails too" if limit and count >= limit else ""

    def _deliver(self, entry: Entry, generation: int, attempt: int) -> Steps[Exception | None]:
        delivery = Delivery(
            entry.log_id, entry.offset, entry.timestamp, entry.stream, entry.by, False, entry.message, generation, attempt,
            erasure=entry.erasure, epoch=entry.epoch,
        )
        begun = time.monotonic()
        self._call, self._handled_end = (entry.offset, begun), max(self._handled_end, entry.offset + 1)
        try:
            result = yield Call(self._handler, delivery, self._renew, self._lease / 6)
            if isinstance(result, (GeneratorType, AsyncGeneratorType)):
                raise WrongFunctionError("A handler must not be a generator")
        except WrongFunctionError:
            raise
        except Exception as error:
            self._raise_interruption()
            return error
        finally:
            self._call = None
        self._work_ms += max(ENTRY_WORK_MS, 1000 * (time.monotonic() - begun))
        silence = time.monotonic() - self._sent
        if silence > self._lease + self._grace and self._interruption is None:
            LOGGER.warning(
                "Consumer %s could not renew its lease for %.0f s: the handler of offset %s has blocked the event loop, and "
                "another instance may repeat that entry. Move the work to a thread, or raise `lease`",
                self._name, silence, entry.offset,
            )
        return None

    def _raise_interruption(self) -> None:
        interruption, self._interruption = self._interruption, None
        if interruption is not None:
            raise interruption

    def _wait(self, seconds: float, outage: str) -> Steps[None]:
        """Keeps the lease, and tells operators of a failure or an outage."""
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            is_told = self._stored.get("waiting", "") == outage and self._stored.get("failing") == self._position.get("failing")
            if not is_told or self._is_renewal_due():
                yield from self._store({"waiting": outage})
            yield from self._watch(max(1, round(1000 * min(POLL_MS / 1000, self._lease / 6, end - time.monotonic()))))

    def _set_aside(self, entry: Entry, attempts: int, why: str, passed: dict[str, Any]) -> Steps[None]:
        # The stream and the offset come first, because the log finds the record by them when the entry is erased.
        record: dict[str, object] = {"stream": entry.stream, "offset": entry.offset}
        record |= {"attempts": attempts, "error": _printable(why, MAX_ERROR_CHARACTERS)}
        failed = {**self._position, **passed}.get("failed", 0) + 1
        changes = {**passed, "failed": failed, "attempts": 0, "waiting": "", "failing": None}
        LOGGER.warning("Consumer %s sets the entry at offset %s aside in %s", self._name, entry.offset, self._failed)
        if len(entry.message) <= MAX_COPIED_CHARACTERS:
            try:
                return (yield from self._store(changes, text_of(record | {"message": entry.message})))
            except RefusedError as refusal:
                if refusal.status not in (400, 413):  # the log has a lower limit for messages
                    raise
        yield from self._store(changes, text_of(record))


def _outage(error: BaseException) -> str:
    """The reason of a HandlerUnavailableError, also if that is the cause of the error; otherwise nothing."""
    cause: BaseException | None = error
    for _ in range(20):
        if isinstance(cause, HandlerUnavailableError):
            return _printable(str(cause), 300) or "it is unavailable"
        cause = cause and cause.__cause__
    return ""


def _printable(text: str, length: int) -> str:
    return "".join(character if character.isprintable() else " " for character in text[:length]).strip()
