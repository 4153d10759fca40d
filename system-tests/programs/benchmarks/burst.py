"""Makes appends at once in asyncio, and then one at a time: burst.py COUNT. It also runs with the package of a release."""

import asyncio
import os
import sys
import time

from replicated_log import AsyncLog, Log


async def burst(count):
    async with AsyncLog.from_env() as log:
        files, most = len(os.listdir("/proc/self/fd")), 0
        began = time.monotonic()
        appends = asyncio.gather(*(log.append("burst", "x" * 100) for _ in range(count)), return_exceptions=True)
        while not (await asyncio.wait([appends], timeout=0.05))[0]:
            most = max(most, len(os.listdir("/proc/self/fd")) - files)
        offsets = [result.offset for result in appends.result() if not isinstance(result, Exception)]
        return len(offsets) / (time.monotonic() - began), count - len(offsets), most, offsets == sorted(offsets)


def one_at_a_time():
    with Log.from_env() as log:
        began = time.monotonic()
        for _ in range(1_000):
            log.append("burst", "x" * 100)
        return 1_000 / (time.monotonic() - began)


rate, failed, connections, is_ordered = asyncio.run(burst(int(sys.argv[1])))
print(f"{rate:.0f}/s at once, {failed} failed, {connections} connections, in order: {is_ordered};", end=" ")
print(f"{one_at_a_time():.0f}/s one at a time")
