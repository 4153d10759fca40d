"""Compares the client with a bare loop of httpx, and reads the stream "million". ClientsBenchmark runs it."""

import os
import re
import statistics
import time
from pathlib import Path

import httpx

from replicated_log import Log
from replicated_log._settings import send_at_once


def rate(append):
    began = time.monotonic()
    for _ in range(500):
        append()
    return 500 / (time.monotonic() - began)


# Without the hook, an older httpx would make 23 appends a second.
with Log.from_env() as log, httpx.Client(trust_env=False, event_hooks={"response": [send_at_once]}) as bare:
    url = os.environ["REPLICATEDLOG_URL"] + "/api/v1/streams/a"
    rounds = [
        (rate(lambda: log.append("a", "x" * 100)), rate(lambda: bare.post(url, json={"message": "x" * 100}).json()))
        for _ in range(12)
    ][4:]
    ratio = statistics.median(own / other for own, other in rounds)
    print(f"{statistics.median(own for own, _ in rounds):.0f} appends/s, {ratio:.2f} of a bare loop")

    for count, _ in enumerate(log.read("million"), 1):
        if count in (100_000, 1_000_000):
            # Not getrusage, whose peak begins with that of the parent process.
            peak = int(re.search(r"VmHWM:\s*(\d+)", Path("/proc/self/status").read_text())[1])
            print(f"at most {peak // 1024} MB until entry {count}")
