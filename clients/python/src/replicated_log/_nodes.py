"""Sends a request to one node after another, until an answer is final or the time is over."""

import json
import logging
import math
import os
import random
import re
import socket
import ssl
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import httpx

from ._history import History
from ._known_log import KnownLog, Survey
from ._steps import Pause, Send, Spawn, Steps, Stopped, Turn
from ._types import ConflictError, LogReplacedError, OutcomeUnknownError, RefusedError, TrimmedError, UnavailableError

LOGGER = logging.getLogger("replicated_log")

ANSWER_SECONDS = 5
TELL_SECONDS = 1
SLOWEST_BYTES_PER_SECOND = 100_000
LONGEST_PAUSE_SECONDS = 1

# Threads and event loops share a survey, and no kind of event wakes them all.
SURVEY_POLL_SECONDS = 0.005

TIME_OUT = "no answer in time (check the network, and the load of that machine)"

# The fixtures for tests name their log here. It replaces the URLs of each client that was made from the environment.
FIXTURE_URL = "REPLICATEDLOG_FIXTURE_URL"

# After these statuses, another node or a later try may succeed.
TEMPORARY = {202, 408, 429, 500, 502, 503, 504, 507}

# The node has another log than the request names, and has done nothing.
WRONG_LOG = 421

# These refusals hold for each try of an append, also for one that is still under way.
FINAL_FOR_ALL_TRIES = {400, 412, 413, 422}

# By the codes of OpenSSL.
CERTIFICATE_FAULTS = {
    **dict.fromkeys((9, 10), "has expired or is not valid yet (renew it, or correct the clocks)"),
    **dict.fromkeys((62, 64), "is for another host (call a name that it has, or add this name to it)"),
    **dict.fromkeys((2, 7, 18, 19, 20, 21), "is from an unknown authority (name that authority in REPLICATEDLOG_CACERT)"),
}


class HopelessError(UnavailableError):
    """No node can be used with the client's settings."""


@dataclass(slots=True)
class Answer:
    body: dict[str, Any]
    history: History
    last_entry: str


@dataclass(slots=True)
class Failure:
    why: str
    may_be_stored: bool = False
    is_hopeless: bool = False
    is_wrong_log: bool = False


class Nodes:
    """Thread-safe. All calls stay with one node until it fails."""

    def __init__(
        self, urls: str | Sequence[str], token: str | Callable[[], str] | None, token_file: str | os.PathLike[str] | None
    ) -> None:
        self._urls = _urls(urls)
        self.follows_fixture = False
        self.is_closed = False
        self.known = (0, float("-inf"))  # an offset that the log had reached, and when
        self.log = KnownLog()
        self.current = 0
        self._token = token
        self._token_file = token_file
        if not callable(token):
            self.token()

    @property
    def urls(self) -> list[str]:
        fixture = self.follows_fixture and os.environ.get(FIXTURE_URL)
        return _urls(fixture) if fixture else self._urls

    def token(self) -> str:
        """Reads the file, or calls the function, for each request. So a renewed token needs no restart."""
        text = (self._token() if callable(self._token) else self._token) or ""
        if self._token_file is not None:
            raw = Path(self._token_file).read_bytes()
            text = raw.decode(json.detect_encoding(raw), "replace")  # PowerShell saves UTF-16
        token = text.replace("\ufeff", "").strip()
        if not re.fullmatch(r"[!-~]*" if self._token_file is None else r"[!-~]+", token):
            raise ValueError("The token is empty, or has a space, a line break or a character outside of ASCII")
        return token

    def prefer(self, url: str) -> None:
        if url in self.urls:
            self.current = self.urls.index(url)

    def survey(self, deadline: float) -> Steps[None]:
        """Asks all nodes for their logs if that is due, and waits for the survey."""
        if (survey := self.log.begin_survey(self.urls)) is not None:
            self.known = (0, float("-inf"))  # it may be of another log
            yield Spawn([self._ask(url, survey) for url in list(survey.waiting)])
        while self.log.survey is not None and not self.log.survey.is_over() and time.monotonic() < deadline:
            yield Pause(SURVEY_POLL_SECONDS)

    def _ask(self, url: str, survey: Survey) -> Steps[None]:
        result = None
        with suppress(RefusedError):
            result = yield from self.send(url, "v1/history", ANSWER_SECONDS, is_survey=True)
        survey.answered(url, result.history if isinstance(result, Answer) else None)

    def choose(self) -> int:
        """The node for the next request. Raises if the URLs lead to several logs."""
        urls, found = self.urls, self.log.judge()
        first = self.current % len(urls)
        if chosen := [url for url in urls[first:] + urls[:first] if url in found]:
            self.prefer(chosen[0])
        return self.current % len(urls)

    def require_open(self) -> None:
        if self.is_closed:
            raise HopelessError("The client is closed")

    def call(
        self,
        path: str,
        deadline: float,
        *,
        body: bytes | None = None,
        headers: Mapping[str, str] = {},
        wait: float = 0,
        is_stopped: Callable[[], bool] = bool,
        outlasts_close: bool = False,
    ) -> Steps[Answer]:
        """Reads, or posts a change that can be repeated. `wait` is the time for which the node may hold a read."""
        tries = Tries(self)
        may_be_made = False
        while True:
            yield from tries.pause(deadline)
            if outlasts_close or not self.is_closed:
                yield from self.survey(deadline)
            if is_stopped():
                raise Stopped
            is_hopeless = tries.is_hopeless() or self.is_closed and not outlasts_close
            if time.monotonic() >= deadline or is_hopeless:
                if may_be_made:
                    raise OutcomeUnknownError(f"The change may be made. {tries.why()}")
                raise (HopelessError if is_hopeless else UnavailableError)(tries.why())
            # Each follower needs a connection of its own for its wait.
            end_turn = bool if wait else (yield Turn(deadline - time.monotonic()))
            if end_turn is None:
                raise UnavailableError(f"The client has too many reads at once; {tries.why()}")
            try:
                result = yield from tries.next(path, deadline, body=body, headers=headers, wait=wait)
            except RefusedError as refusal:
                if may_be_made and refusal.status not in FINAL_FOR_ALL_TRIES:
                    raise OutcomeUnknownError(f"The change may be made, and its repeat is refused. {refusal}") from None
                raise
            finally:
                end_turn()
            if isinstance(result, Answer):
                return result
            may_be_made |= body is not None and result.may_be_stored

    def tell(self, path: str, body: bytes) -> Steps[None]:
        """Posts JSON to one node, once. The result does not matter."""
        with suppress(RefusedError):
            yield from self.send(self.urls[self.current % len(self.urls)], path, TELL_SECONDS, body)

    def clean(self, deadline: float) -> Steps[bool]:
        """Empties the log through the testing API of the first node; False if that is not the primary."""
        if (yield from self.call("v1/cluster", deadline)).body.get("role") != "PRIMARY":
            return False
        try:
            result = yield from self.send(self.urls[0], "test/clean", deadline - time.monotonic(), b"")
        except RefusedError as refusal:
            result = Failure(str(refusal))
        if isinstance(result, Failure):
            advice = "tests need the testing API, as of replicated-log dev"
            raise RefusedError(f"{self.urls[0]} was not emptied; {advice}: {result.why}")
        return True

    def send(
        self,
        url: str,
        path: str,
        limit: float,
        body: bytes | None = None,
        headers: Mapping[str, str] = {},
        lines: int = 0,
        is_survey: bool = False,
    ) -> Steps[Answer | Failure]:
        """One try. `limit` is the longest silence. A body of `lines` appends is answered by as many lines."""
        try:
            token = self.token()
        except Exception as error:  # the file is being renewed, or the issuer is down
            return Failure(f"cannot use the token{'' if self._token_file is None else ' file'}: {error}")
        kind = "" if body is None else "application/x-ndjson" if lines else "application/json"
        bearer = token and f"Bearer {token}"
        known = "" if is_survey else self.log.history.log_id
        headers = {"Authorization": bearer, "Log-Known": known, "Content-Type": kind, **headers}
        request = httpx.Request(
            "GET" if body is None else "POST",
            f"{url}/api/{path}",
            content=body,
            headers={name: value for name, value in headers.items() if value},
            extensions={"timeout": dict.fromkeys(("connect", "read", "write", "pool"), max(0.001, limit))},
        )
        try:
            response: httpx.Response = yield Send(request)
        except Exception as error:  # of any kind, because the request may have been sent
            return _no_answer(error)
        if response.status_code == 401 and self._has_other_token(token):
            return Failure("the token was renewed meanwhile")
        history = History.parse(response.headers.get("Log-Id", ""), response.headers.get("Log-Forks", ""))
        if not is_survey:
            self.log.note(url, history)
        return _read(url, response, history, lines)

    def _has_other_token(self, token: str) -> bool:
        """A function may make a new token at each call, so it gets no further try."""
        try:
            return not callable(self._token) and self.token() != token
        except (OSError, ValueError):
            return True


class Tries:
    """The tries of one call, at one node after another. Not thread-safe."""

    def __init__(self, nodes: Nodes) -> None:
        self._nodes = nodes
        self._failures: dict[str, Failure] = {}
        self._count = 0
        self._node = 0
        self._due = float("-inf")

    def next(
        self,
        path: str,
        deadline: float,
        *,
        body: bytes | None = None,
        headers: Mapping[str, str] = {},
        wait: float = 0,
        lines: int = 0,
    ) -> Steps[Answer | Failure]:
        urls = self._nodes.urls
        self._node = self._nodes.choose()
        limit = min(deadline - time.monotonic(), wait + ANSWER_SECONDS + len(body or b"") / SLOWEST_BYTES_PER_SECOND)
        result = yield from self._nodes.send(urls[self._node], path, limit, body, headers, lines)
        if isinstance(result, Failure):
            # A last, short try would hide the cause.
            self.failed(result if limit >= 1 or result.is_wrong_log else self._failures.get(urls[self._node], result))
        return result

    def failed(self, failure: Failure) -> None:
        urls = self._nodes.urls
        self._failures[urls[self._node % len(urls)]] = failure
        self._nodes.current = (self._node + 1) % len(urls)
        self._count += 1
        has_tried_all = self._count % len(urls) == 0
        # A client that has started before its nodes has learnt nothing from its first survey.
        if failure.is_wrong_log or has_tried_all and len(urls) > 1 and not self._nodes.log.history.log_id:
            self._nodes.log.doubt()
        if has_tried_all:
            longest = backoff(0.05, LONGEST_PAUSE_SECONDS, self._count // len(urls))
            self._due = time.monotonic() + random.uniform(longest / 2, longest)

    def succeeded(self) -> None:
        self._failures, self._count = {}, 0

    def pause(self, deadline: float) -> Steps[None]:
        """Waits after each round of failures."""
        if self._due > time.monotonic():
            yield Pause(min(self._due, deadline) - time.monotonic())

    def is_hopeless(self) -> bool:
        has_tried_all = len(self._failures) >= len(set(self._nodes.urls))
        return has_tried_all and all(failure.is_hopeless for failure in self._failures.values())

    def why(self) -> str:
        causes = "; ".join(f"{url}: {failure.why}" for url, failure in self._failures.items())
        if self._nodes.is_closed:
            return f"The client is closed; {causes}".removesuffix("; ")
        urls = self._nodes.urls
        return causes or f"{urls[self._nodes.current % len(urls)]}: {TIME_OUT}"  # the first try is still under way


def backoff(first: float, last: float, doublings: int) -> float:
    """A delay that doubles up to a limit. Neither the standard library nor httpx offers one."""
    return min(last, math.ldexp(first, min(doublings, 64)))


def _urls(given: str | Sequence[str]) -> list[str]:
    urls = [_url(one) for one in (given.split(",") if isinstance(given, str) else given)]
    if not urls:
        raise ValueError("A log needs the URL of at least one node")
    return urls


def _url(text: str) -> str:
    url = text.strip().rstrip("/")
    if not re.fullmatch(r"https?://([\w.-]+|\[[0-9A-Fa-f:.]+\])(:[0-9]{1,5})?(/[^?#\s]*)?", url):
        raise ValueError("Invalid URL of a node: expected one like http://localhost:8080, without a password")
    return url


def _read(url: str, response: httpx.Response, history: History, lines: int) -> Answer | Failure:
    status = response.status_code
    is_list = status == 200 and lines > 0
    try:
        body = {"lines": json.loads(b"[%s]" % b",".join(response.content.splitlines()))} if is_list else response.json()
    except ValueError:
        body = None
    if not isinstance(body, dict):
        body = {}
    if status == 404 and not body.get("type"):  # a starting node answers like that, too
        return Failure("404; the node is starting, or the URL is wrong", is_hopeless=httpx.URL(url).path != "/")
    if status != 200:
        return judge(status, body, response.headers.get("WWW-Authenticate") or response.reason_phrase)
    outcomes = [line for line in body.get("lines", ()) if isinstance(line, dict) and ("offset" in line or "status" in line)]
    if not body or len(outcomes) != lines:
        return Failure("its answer is not that of a node", True)
    return Answer(body, history, response.headers.get("Log-Last-Entry", ""))


def judge(status: int, body: Mapping[str, Any], reason: str = "") -> Failure:
    """Raises if the answer is final."""
    problem = str(body.get("type", "")).rpartition(":")[2]
    why = f"{status} {body.get('detail') or reason}"
    if status == 202:
        return Failure("it is stored, but not on enough nodes yet", True)
    if status in TEMPORARY:
        return Failure(why, body.get("appended") != "no")
    if status == WRONG_LOG:
        return Failure(why, is_wrong_log=True)
    if problem == "log-replaced":
        raise LogReplacedError(why, status, problem, body.get("lostFrom"), body.get("lostBefore"))
    if problem == "trimmed":
        raise TrimmedError(why, body.get("start", 0))
    raise (ConflictError if problem == "end-moved" else RefusedError)(why, status, problem)


def _no_answer(error: BaseException) -> Failure:
    cause: BaseException | None = error
    while cause is not None:
        if isinstance(cause, ssl.SSLCertVerificationError):
            return Failure(f"its certificate {CERTIFICATE_FAULTS.get(cause.verify_code, f'is refused: {cause.verify_message}')}",
                           is_hopeless=True)
        if isinstance(cause, ssl.SSLError) and cause.reason in ("WRONG_VERSION_NUMBER", "RECORD_LAYER_FAILURE"):
            return Failure("the port has no TLS (use http://)", is_hopeless=True)
        if isinstance(cause, socket.gaierror):
            return Failure("unknown host (check the name in the URL)")
        if isinstance(cause, ConnectionRefusedError):
            return Failure("connection refused (check that the server runs, and its port)")
        cause = cause.__cause__ or cause.__context__ or next(iter(getattr(cause, "exceptions", ())), None)
    if isinstance(error, httpx.TimeoutException):
        is_sent = not isinstance(error, (httpx.ConnectTimeout, httpx.PoolTimeout))
        return Failure(TIME_OUT, is_sent)
    if isinstance(error, httpx.ConnectError):
        return Failure(f"cannot connect: {error}")
    return Failure("the connection ended without an answer (a port with TLS needs https://)", True)


class Warnings:
    """Logs a lasting failure every 30 s, and its end."""

    def __init__(self, who: str) -> None:
        self._who = who
        self._due: float | None = None
        self.failure = ""

    def failing(self, why: object) -> None:
        self.failure = str(why)
        if self._due is None or time.monotonic() >= self._due:
            self._due = time.monotonic() + 30
            LOGGER.warning("%s waits: %s", self._who, why)

    def working(self) -> None:
        self.failure = ""
        if self._due is not None:
            self._due = None
            LOGGER.warning("%s continues", self._who)
