"""orders.py URL EVENTS SEED: a service that only speaks SQL. It goes on through every outage, and ends with that many events."""

import json
import random
import sys
import threading
import time

import psycopg

URL, EVENTS, SEED = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
WORKERS, ORDERS, PER_COMMIT = 4, 50, 10


def place(db: psycopg.Connection[tuple[int]], order: int, level: psycopg.IsolationLevel) -> None:
    """The order's row gives the events their numbers. Another worker may be waiting for that row."""
    db.isolation_level = level
    with db.transaction():
        db.execute(
            "WITH counted AS (UPDATE orders SET events = events + %s WHERE id = %s RETURNING events)"
            " INSERT INTO outbox (stream, message) SELECT 'order-' || %s, %s::jsonb || jsonb_build_object('n', n)"
            " FROM counted, generate_series(events - %s + 1, events) n",
            [PER_COMMIT, order, order, json.dumps({"type": "paid"}), PER_COMMIT],
        )


def work(rng: random.Random) -> None:
    while True:
        try:
            with psycopg.connect(URL, autocommit=True, connect_timeout=5) as db:
                while True:
                    count, allowed = db.execute("SELECT sum(events), (SELECT events FROM allowed) FROM orders").fetchall()[0]
                    if count >= EVENTS:
                        return
                    if count < allowed:
                        place(db, rng.randrange(1, ORDERS + 1), rng.choice(list(psycopg.IsolationLevel)))
                    time.sleep(0.02)
        except psycopg.OperationalError:  # also a conflict about an order, at a higher isolation level
            time.sleep(0.2)


for worker in range(WORKERS):
    threading.Thread(target=work, args=[random.Random(SEED + worker)]).start()
