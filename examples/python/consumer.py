"""A consumer with a single instance. Prints each entry, in order and at least once: consumer.py NAME STREAMS"""

import json
import sys
import time
from collections.abc import Callable
from typing import Any

from log import Refused, call

PROGRESS_SECONDS = 5  # each position is an entry, so several pages share one
REFRESH_SECONDS = 3600  # a quiet consumer stores its position this often, to stay ahead of retention


def consume(name: str, streams: str, handle: Callable[[dict[str, Any]], None]) -> None:
    """Runs for ever. An exception of the handler ends it; the next start repeats the last few seconds."""
    while True:
        try:
            run(f"consumer:{name}", streams, handle)
        except Refused as refusal:
            if refusal.status not in (409, 410, 412):  # a restore, a revert, a trim or a rewind: read the position again
                raise
            if refusal.status == 409:
                print(refusal, file=sys.stderr)  # names the lost entries


def run(own: str, streams: str, handle: Callable[[dict[str, Any]], None]) -> None:
    last, seen = call(f"streams/{own}?from=last&level=linearizable")
    position = json.loads(last["entries"][0]["message"]) if last["entries"] else {"deleted": True, "generation": 0}
    if position.get("mirror"):
        raise SystemExit(f"{own} belongs to a mirror; choose another name")
    if "hold" in position:  # a command is about to store a position
        time.sleep(1)
        return
    if position.pop("deleted", False):  # a new consumer
        position |= {"streams": streams, "next": last["start"]}
    if position.get("streams") != streams or type(position.get("next")) is not int or position["next"] > last["next"]:
        sys.exit(f"{own} has no valid position in {streams}; set one with: replicated-log consumers rewind")
    if position["next"] < last["start"]:  # tell the operator of the loss
        position |= {"next": last["start"], "lostBelow": last["start"]}

    source = f"entries?prefix={streams[:-1]}&" if streams.endswith("*") else f"streams/{streams}?"
    expected = last["next"]
    due = time.monotonic()
    while True:
        if time.monotonic() >= due:
            stored, _ = call("append", {"stream": own, "data": position, "expect": {own: expected}}, seen)
            expected = stored["offset"] + 1
            due = time.monotonic() + REFRESH_SECONDS

        page, seen = call(f"{source}from={position['next']}&level=committed&limit=100&waitMs=2000", seen=seen)
        for entry in page["entries"]:
            if not entry["stream"].startswith(("consumer:", "failed:")):
                handle(entry)
                due = min(due, time.monotonic() + PROGRESS_SECONDS)
        position["next"] = page["next"]

        if call(f"streams/{own}?from={expected}&limit=1", seen=seen)[0]["entries"]:
            due = 0  # an operator has changed the position; the next append finds that out


if __name__ == "__main__":
    consume(sys.argv[1], sys.argv[2], lambda entry: print(entry["stream"], entry["message"], flush=True))
