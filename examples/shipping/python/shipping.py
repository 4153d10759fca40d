"""Ships each paid order once, however many services try: shipping.py CONSUMER"""

import signal
import sys
import threading

from replicated_log import Entry, Log


def ship(log: Log, order: str) -> None:
    def decision(entries: list[Entry]) -> list[object]:
        types = [entry.data["type"] for entry in entries]
        return [{"type": "shipped"}] if "paid" in types and "shipped" not in types else []

    log.decide(order, decision)


if __name__ == "__main__":
    stop = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stop.set())
    with Log.from_env() as log:
        log.consume(sys.argv[1], "order-*", lambda entry: ship(log, entry.stream), stop=stop)
