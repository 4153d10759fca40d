"""Prints the orders: witness.py follow|consume. After a replaced log, the follower tries to resume behind its last entry."""

import sys

from replicated_log import Log, LogReplacedError

with Log.from_env() as log:
    if sys.argv[1] == "consume":
        log.consume("python", "order-*", lambda entry: print(entry.message))
    else:
        place = {"start": "oldest"}
        for reader in ("running", "resumed"):
            try:
                for entry in log.follow("order-1", **place):
                    print(entry.message)
                    place = {"start": entry.offset + 1, "log_id": entry.log_id, "last_entry": entry.position}
            except LogReplacedError as error:
                print(reader, error)
