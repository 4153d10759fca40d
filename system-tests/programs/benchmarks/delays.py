"""Runs the named consumers of order-*. Prints the microseconds from each append to its handler."""

import os
import sys
import threading
import time

from replicated_log import Log


def handle(entry):
    os.write(1, b"%d\n" % (time.time_ns() // 1000 - entry.data["sent"]))


log = Log.from_env()
for name in sys.argv[1:]:
    threading.Thread(target=log.consume, args=(name, "order-*", handle), kwargs={"start": "end"}).start()
