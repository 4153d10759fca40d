"""Calls the nodes of a replicated log, with the standard library alone."""

import http.client
import json
import os
import ssl
import sys
import time
import urllib.error
import urllib.request
import uuid
from pathlib import Path
from typing import Any

NODES = [url.strip().rstrip("/") for url in os.environ.get("REPLICATEDLOG_URL", "http://localhost:8080").split(",")]
TLS = ssl.create_default_context(cafile=os.environ.get("REPLICATEDLOG_CACERT"))


class Refused(Exception):
    """The log has refused a request, and would refuse it again."""

    def __init__(self, status: int, problem: str) -> None:
        super().__init__(f"{status} {problem}")
        self.status = status


def token() -> str:
    """Reads the file for each call, so a renewed token needs no restart."""
    file = os.environ.get("REPLICATEDLOG_TOKEN_FILE")
    return (Path(file).read_text("utf-8-sig") if file else os.environ.get("REPLICATEDLOG_TOKEN", "")).strip()


def reach(seen: dict[str, str]) -> int:
    return int(seen.get("Log-Last-Entry", "-1").partition("@")[0])


def place(answer: http.client.HTTPResponse) -> dict[str, str]:
    seen = {name: answer.headers[name] for name in ("Log-Id", "Log-Last-Entry") if name in answer.headers}
    if reach(seen) >= 0:
        seen["Log-Place"] = f"{answer.headers.get('Log-Forks', '')},{reach(seen) + 1}/{seen['Log-Id']}".lstrip(",")
    return seen


def call(path: str, body: object = None, seen: dict[str, str] | None = None) -> tuple[Any, dict[str, str]]:
    """Reads, or appends a body. Tries node after node until one answers.

    Returns the answer, and the headers to pass as `seen` with a call that depends on it. A restored or reverted log refuses
    those headers if it lacks entries that were seen.
    """
    headers = {"Content-Type": "application/json", **(seen or {})}
    if body is not None:
        headers["Idempotency-Key"] = str(uuid.uuid4())  # the same for each try, so the log stores the body once
    if bearer := token():
        headers["Authorization"] = f"Bearer {bearer}"
    data = None if body is None else json.dumps(body).encode()
    warn_at = time.monotonic() + 5
    failure: object = "too few nodes have stored the entry"
    while True:
        request = urllib.request.Request(f"{NODES[0]}/api/v1/{path}", data, headers)
        try:
            with urllib.request.urlopen(request, timeout=15, context=TLS) as answer:
                if answer.status == 200:
                    return json.load(answer), max(place(answer), seen or {}, key=reach)  # this node may lag behind
        except urllib.error.HTTPError as error:
            if error.code < 500 and error.code not in (404, 408, 421, 429):  # 404: a starting node; 421: an older log
                raise Refused(error.code, error.read().decode()) from None
            failure = error
        except (OSError, http.client.HTTPException) as error:
            if isinstance(getattr(error, "reason", None), ssl.SSLCertVerificationError):
                raise
            failure = error
        if time.monotonic() >= warn_at:
            print(f"Still trying; {NODES[0]} fails with: {failure}", file=sys.stderr)
            warn_at += 60
        NODES.append(NODES.pop(0))
        time.sleep(0.2)
