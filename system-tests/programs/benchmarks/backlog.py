"""Compares a consumer that works off a backlog of 300-byte events with a plain read of it. ClientsBenchmark runs it."""

import asyncio
import re
import statistics
import sys
import threading
import time
import uuid
from pathlib import Path

from replicated_log import AsyncLog, Log

EVENTS, ROUNDS = int(sys.argv[1]), int(sys.argv[2])
STREAM = f"backlog-{uuid.uuid4()}"


def read():
    assert sum(1 for _ in log.read(STREAM)) == EVENTS


def consume():
    stop = threading.Event()
    log.consume(uuid.uuid4().hex, STREAM, lambda entry: entry.offset == last and stop.set(), stop=stop)


async def read_async():
    async with AsyncLog.from_env() as client:
        async for entry in client.read(STREAM):
            pass
    assert entry.offset == last


async def consume_async():
    stop = asyncio.Event()

    async def handle(entry):
        if entry.offset == last:
            stop.set()

    async with AsyncLog.from_env() as client:
        await client.consume(uuid.uuid4().hex, STREAM, handle, stop=stop)


def rate(work):
    began = time.monotonic()
    if (coroutine := work()) is not None:
        asyncio.run(coroutine)
    return EVENTS / (time.monotonic() - began)


def peak_mb():
    return int(re.search(r"VmHWM:\s*(\d+)", Path("/proc/self/status").read_text())[1]) // 1024


with Log.from_env() as log:
    for _ in range(EVENTS // 1_000):
        last = log.append_all({STREAM: [{"text": "x" * 289}] * 1_000}).offset + 999
    for _ in range(3):
        read()  # warms up the node
    print(f"at most {peak_mb()} MB for plain reads")
    for name, works in {"threads": (consume, read), "asyncio": (consume_async, read_async)}.items():
        consumed, plain = map(statistics.median, zip(*[[rate(work) for work in works] for _ in range(ROUNDS)]))
        print(f"{name}: consumes {consumed:.0f}/s, reads {plain:.0f}/s, ratio {consumed / plain:.2f}, at most {peak_mb()} MB")
