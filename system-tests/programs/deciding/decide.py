"""Makes four decisions. The number in the file STEP says how far the program may go: each decision has two steps."""

import os
import time
from pathlib import Path

from replicated_log import Log


def await_step(step):
    while int(Path(os.environ["STEP"]).read_text() or 0) < step:
        time.sleep(0.02)


def decision(number):
    print("deciding", number, flush=True)
    await_step(2 * number)
    return [number]


with Log.from_env() as log:
    for n in range(1, 5):
        await_step(2 * n - 1)
        log.decide("python", lambda entries: decision(n))
        print("done", n, flush=True)
