"""Appends orders with keys, one after the other, and prints the offset and the message of each. Any failure ends it."""

import itertools
import time

from replicated_log import Log

with Log.from_env(timeout=300) as log:
    for number in itertools.count():
        message = f'{{"eventId":"python-{number}"}}'
        print(log.append("order-1", message, key=f"python-{number}").offset, message, flush=True)
        time.sleep(0.3)
