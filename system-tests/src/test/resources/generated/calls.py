"""Calls a node with the client that openapi-generator has generated: calls.py URL"""

import sys
from datetime import datetime, timezone

import openapi_client as api

with api.ApiClient(api.Configuration(host=sys.argv[1])) as client:
    log, streams = api.LogApi(client), api.StreamsApi(client)
    many = log.append_many(
        [
            api.IndependentAppend(stream="python", message="one", key="python"),
            api.IndependentAppend(stream="python", message="never", expect={"python": 0}),
            api.IndependentAppend(stream="python", data={"two": 2}),
        ]
    )
    outcomes = [outcome.actual_instance for outcome in many]
    print(",".join("stored" if hasattr(one, "offset") else f"{one.status} {'number' * (one.end > 0)}" for one in outcomes))

    for start in (0, "last", "end"):
        print(start, len(streams.read_stream("python", var_from=start, level="linearizable").entries))
    since = datetime(1970, 1, 1, tzinfo=timezone.utc)
    print(log.read_entries(since=since, order="newest", limit=1, prefix="python").entries[0].message)
    api.Problem.from_dict({"type": "urn:of-a-later-release", "title": "", "status": 409, "detail": "", "appended": "no"})
