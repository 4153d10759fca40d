"""A handler for `replicated-log consume`, which bills each event once however often it arrives."""

import json
import os
import sqlite3
import sys

event = sys.stdin.read()
own_id = json.loads(event).get("id") if event.startswith("{") else None
entry = own_id or os.environ["REPLICATEDLOG_LOG_ID"] + ":" + os.environ["REPLICATEDLOG_OFFSET"]
with sqlite3.connect("bills.db") as db:  # commits both inserts, or neither
    db.execute("CREATE TABLE IF NOT EXISTS handled (entry TEXT PRIMARY KEY)")
    db.execute("CREATE TABLE IF NOT EXISTS bills (stream TEXT, event TEXT)")
    if db.execute("INSERT INTO handled VALUES (?) ON CONFLICT DO NOTHING", [entry]).rowcount:
        db.execute("INSERT INTO bills VALUES (?, ?)", [os.environ["REPLICATEDLOG_STREAM"], event])
    print("bills:", db.execute("SELECT count(*) FROM bills").fetchone()[0])
