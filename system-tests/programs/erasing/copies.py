"""copies.py consume|follow: prints what it gets of order-*. The consumer fails twice at each erasure."""

import sys

from replicated_log import Delivery, Entry, Log


def show(entry: Entry) -> None:
    print("got", "erasure " + entry.data["streams"] if entry.erasure else "erased" if entry.erased else entry.message, flush=True)


def handle(entry: Delivery) -> None:
    if entry.erasure and entry.attempt < 3:
        raise ValueError("not yet")
    show(entry)


with Log.from_env() as log:
    if sys.argv[1] == "consume":
        log.consume("copies", "order-*", handle, attempts=1, erasures=True)
    for followed in log.follow("order-*", erasures=True):
        show(followed)
