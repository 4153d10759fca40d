"""Compares the client with a bare loop of httpx, and reads the stream "million". ClientsBenchmark runs it."""

import os
import resource
import statistics
import time

import httpx

from replicated_log import Log


def rate(append):
    began = time.monotonic()
    for _ in range(500):
        append()
    return 500 / (time.monotonic() - began)


with Log.from_env() as log, httpx.Client(trust_env=False) as bare:
    url = os.environ["REPLICATEDLOG_URL"] + "/api/v1/streams/a"
    rounds = [
        (rate(lambda: log.append("a", "x" * 100)), rate(lambda: bare.post(url, json={"message": "x" * 100}).json()))
        for _ in range(12)
    ][4:]
    ratio = statistics.median(own / other for own, other in rounds)
    print(f"{statistics.median(own for own, _ in rounds):.0f} appends/s, {ratio:.2f} of a bare loop")

    for count, _ in enumerate(log.read("million"), 1):
        if count in (100_000, 1_000_000):
            print(f"at most {resource.getrusage(resource.RUSAGE_SELF).ru_maxrss // 1024} MB until entry {count}")
