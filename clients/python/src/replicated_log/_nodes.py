"""Sends a request to one node after another, until an answer is final or the time is over."""

import logging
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

from ._steps import Pause, Send, Steps, Stopped
from ._types import ConflictError, LogReplacedError, OutcomeUnknownError, RefusedError, TrimmedError, UnavailableError

LOGGER = logging.getLogger("replicated_log")

ANSWER_SECONDS = 5
TELL_SECONDS = 1
SLOWEST_BYTES_PER_SECOND = 100_000
LONGEST_PAUSE_SECONDS = 1

# After these statuses, another node or a later try may succeed.
TEMPORARY = {202, 408, 429, 500, 502, 503, 504, 507}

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
    log_id: str


@dataclass(slots=True)
class Failure:
    why: str
    may_be_stored: bool = False
    is_hopeless: bool = False


class Nodes:
    """Thread-safe. All calls stay with one node until it fails."""

    def __init__(self, urls: str | Sequence[str], token: str | None, token_file: str | os.PathLike[str] | None) -> None:
        self.urls = [_url(one) for one in (urls.split(",") if isinstance(urls, str) else urls)]
        if not self.urls:
            raise ValueError("A log needs the URL of at least one node")
        self.is_closed = False
        self._current = 0
        self._token = token
        self._token_file = token_file
        self.token()

    def token(self) -> str:
        """Reads the file for each request, so a renewed token needs no restart."""
        text = self._token or ""
        if self._token_file is not None:
            raw = Path(self._token_file).read_bytes()
            text = raw.decode("utf-16" if raw.startswith((b"\xff\xfe", b"\xfe\xff")) else "utf-8", "replace")
        token = text.replace("\ufeff", "").strip()
        if not re.fullmatch(r"[!-~]*" if self._token_file is None else r"[!-~]+", token):
            raise ValueError("The token is empty, or has a space, a line break or a character outside of ASCII")
        return token

    def prefer(self, url: str) -> None:
        if url in self.urls:
            self._current = self.urls.index(url)

    def call(
        self,
        path: str,
        deadline: float,
        *,
        body: bytes | None = None,
        headers: Mapping[str, str] = {},
        repeat_headers: Mapping[str, str] = {},
        wait: float = 0,
        is_stopped: Callable[[], bool] = bool,
    ) -> Steps[Answer]:
        """Reads, or appends a body. `wait` is the time for which the node may hold a read."""
        failures: dict[str, Failure] = {}
        may_be_stored = False
        tries = 0
        while True:
            if is_stopped():
                raise Stopped
            left = deadline - time.monotonic()
            is_hopeless = len(failures) == len(set(self.urls)) and all(one.is_hopeless for one in failures.values())
            if left <= 0 or is_hopeless or self.is_closed:
                why = "; ".join(f"{url}: {one.why}" for url, one in failures.items()) or "the time was over before a try"
                why = "The client is closed" if self.is_closed else why
                if may_be_stored:
                    raise OutcomeUnknownError(f"The append may be stored. {why}", headers["Idempotency-Key"])
                raise (HopelessError if is_hopeless or self.is_closed else UnavailableError)(why)

            node = self._current
            limit = min(left, wait + ANSWER_SECONDS + len(body or b"") / SLOWEST_BYTES_PER_SECOND)
            all_headers = {**headers, **repeat_headers} if may_be_stored else headers
            try:
                result = yield from self._try(self.urls[node], path, body, all_headers, limit)
            except RefusedError as refusal:
                if may_be_stored and refusal.status not in FINAL_FOR_ALL_TRIES:
                    message = f"The append may be stored, and its repeat is refused. {refusal}"
                    raise OutcomeUnknownError(message, headers["Idempotency-Key"]) from None
                raise
            if isinstance(result, Answer):
                return result

            if limit >= 1 or self.urls[node] not in failures:  # a last, short try would hide the cause
                failures[self.urls[node]] = result
            may_be_stored |= body is not None and result.may_be_stored
            self._current = (node + 1) % len(self.urls)
            tries += 1
            if tries % len(self.urls) == 0:
                longest = min(LONGEST_PAUSE_SECONDS, 0.05 * 2 ** min(tries // len(self.urls), 10))
                yield Pause(min(random.uniform(longest / 2, longest), deadline - time.monotonic()))

    def tell(self, path: str, body: bytes) -> Steps[None]:
        """Posts JSON to one node, once. The result does not matter."""
        with suppress(RefusedError):
            yield from self._try(self.urls[self._current], path, body, {"Content-Type": "application/json"}, TELL_SECONDS)

    def clean(self, deadline: float) -> Steps[bool]:
        """Empties the log through the testing API of the first node; False if that is not the primary."""
        if (yield from self.call("v1/cluster", deadline)).body.get("role") != "PRIMARY":
            return False
        try:
            result = yield from self._try(self.urls[0], "test/clean", b"", {}, deadline - time.monotonic())
        except RefusedError as refusal:
            result = Failure(str(refusal))
        if isinstance(result, Failure):
            advice = "tests need the testing API, as of replicated-log dev"
            raise RefusedError(f"{self.urls[0]} was not emptied; {advice}: {result.why}")
        return True

    def _try(self, url: str, path: str, body: bytes | None, headers: Mapping[str, str], limit: float) -> Steps[Answer | Failure]:
        try:
            token = self.token()
        except (OSError, ValueError) as error:  # the file is being renewed
            return Failure(f"cannot use the token file: {error}")
        request = httpx.Request(
            "GET" if body is None else "POST",
            f"{url}/api/{path}",
            content=body,
            headers={**headers, "Authorization": f"Bearer {token}"} if token else headers,
            extensions={"timeout": dict.fromkeys(("connect", "read", "write", "pool"), limit)},
        )
        try:
            response: httpx.Response = yield Send(request)
        except (httpx.HTTPError, OSError) as error:
            return _no_answer(error)
        if response.status_code == 401 and self._has_other_token(token):
            return Failure("the token was renewed meanwhile")
        return _judge(url, response)

    def _has_other_token(self, token: str) -> bool:
        try:
            return self.token() != token
        except (OSError, ValueError):
            return True


def _url(text: str) -> str:
    url = text.strip().rstrip("/")
    if not re.fullmatch(r"https?://([\w.-]+|\[[0-9A-Fa-f:.]+\])(:[0-9]{1,5})?(/[^?#\s]*)?", url):
        raise ValueError("Invalid URL of a node: expected one like http://localhost:8080, without a password")
    return url


def _judge(url: str, response: httpx.Response) -> Answer | Failure:
    status = response.status_code
    try:
        body = response.json()
    except ValueError:
        body = None
    if not isinstance(body, dict):
        body = {}
    if status == 200:
        return Answer(body, response.headers.get("Log-Id", "")) if body else Failure("its answer is not that of a node", True)

    problem = str(body.get("type", "")).rpartition(":")[2]
    why = f"{status} {body.get('detail') or response.headers.get('WWW-Authenticate') or response.reason_phrase}"
    if status == 202:
        return Failure("it is stored, but not on enough nodes yet", True)
    if status in TEMPORARY:
        return Failure(why, body.get("appended") != "no")
    if status == 404 and not problem:  # a starting node answers like that, too
        return Failure("404; the node is starting, or the URL is wrong", is_hopeless=httpx.URL(url).path != "/")
    if problem == "trimmed":
        raise TrimmedError(why, body.get("start", 0))
    raise {"end-moved": ConflictError, "log-replaced": LogReplacedError}.get(problem, RefusedError)(why, status, problem)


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
        return Failure("no answer in time (check the network, and the load of that machine)", is_sent)
    if isinstance(error, httpx.ConnectError):
        return Failure(f"cannot connect: {error}")
    return Failure("the connection ended without an answer (a port with TLS needs https://)", True)


class Warnings:
    """Logs a lasting failure every 30 s, and its end."""

    def __init__(self, who: str) -> None:
        self._who = who
        self._due: float | None = None

    def failing(self, why: object) -> None:
        if self._due is None or time.monotonic() >= self._due:
            self._due = time.monotonic() + 30
            LOGGER.warning("%s waits: %s", self._who, why)

    def working(self) -> None:
        if self._due is not None:
            self._due = None
            LOGGER.warning("%s continues", self._who)
