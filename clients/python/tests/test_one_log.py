"""The timing of the survey, and shared requests, at web servers that play the nodes of several logs."""

import asyncio
import http.server
import json
import threading
import time
from contextlib import ExitStack

import pytest

from replicated_log import AsyncLog, Log, LogReplacedError, RefusedError


class Node(http.server.BaseHTTPRequestHandler):
    """Has an empty stream that ends at 10. Holds its history while `is_open` is clear, and has lost that end if `is_short`."""

    def do_GET(self):
        self.server.paths.append(self.path)
        if self.path.endswith("history"):
            self.server.is_open.wait()
        status = self.server.history_status if self.path.endswith("history") else 200
        self.answer(status, [{"entries": [], "next": 10, "committed": 10}])

    def do_POST(self):
        lines = self.rfile.read(int(self.headers["Content-Length"])).splitlines()
        self.server.appends.append((len(lines), self.headers["Log-Place"]))
        if self.server.is_short and self.headers["Log-Place"]:
            return self.answer(409, [{"type": "log-replaced", "lostFrom": 7, "lostBefore": 10}])
        self.answer(200, [{"offset": 10} for _ in lines])

    def answer(self, status, lines):
        self.send_response(status)
        self.send_header("Log-Id", self.server.log_id)
        self.send_header("Log-Forks", self.server.forks)
        self.end_headers()
        self.wfile.write("\n".join(map(json.dumps, lines)).encode())

    def log_message(self, *_):
        pass


@pytest.fixture
def node():
    def start(log_id, forks="", *, is_open=True, history_status=200, is_short=False):
        server = servers.enter_context(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Node))
        vars(server).update(log_id=log_id, forks=forks, history_status=history_status, is_short=is_short, paths=[], appends=[])
        server.url, server.is_open = f"http://127.0.0.1:{server.server_port}", threading.Event()
        if is_open:
            server.is_open.set()
        threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01}).start()
        servers.callback(server.shutdown)
        servers.callback(server.is_open.set)
        return server

    with ExitStack() as servers:
        yield start


def test_a_silent_node_delays_the_first_call_briefly_and_its_late_answer_counts(node):
    old, new = node("A"), node("B", "10/A", is_open=False)
    with Log([old.url, new.url]) as log:
        begun = time.monotonic()
        assert log.append("a", 1).log_id == "A"
        assert 0.5 <= time.monotonic() - begun < 2

        new.is_open.set()
        while log.append("a", 2).log_id != "B":
            assert time.monotonic() - begun < 10


def test_calls_at_once_share_a_survey_and_the_next_call_asks_again(node):
    one, other = node("A"), node("B")

    async def main():
        async with AsyncLog([one.url, other.url]) as log:
            errors = await asyncio.gather(*(log.decide(f"a{i}", lambda _: [1]) for i in range(5)), return_exceptions=True)
            assert [error.type for error in errors] == ["several-logs"] * 5
            assert one.paths == other.paths == ["/api/v1/history"]

            other.history_status = 503
            assert (await log.append("a", 1)).log_id == "A"

    asyncio.run(main())


def test_nodes_without_a_history_are_asked_once(node):
    nodes = [node("A", history_status=404) for _ in "12"]
    with Log([one.url for one in nodes]) as log:
        log.append("a", 1)
        log.append("a", 2)

    assert sum(one.paths.count("/api/v1/history") for one in nodes) == 2


def test_a_late_answer_of_an_unrelated_log_fails_the_calls(node):
    one, other = node("A"), node("B", is_open=False)
    with Log([one.url, other.url]) as log:
        log.append("a", 1)
        other.is_open.set()
        deadline = time.monotonic() + 10
        with pytest.raises(RefusedError, match=f"log A at {one.url} and log B at {other.url}"):
            while time.monotonic() < deadline:
                log.append("a", 2)


def test_a_lost_place_fails_only_its_own_append_in_a_shared_request(node):
    server = node("B", "5/A", is_short=True)

    async def main():
        async with AsyncLog(server.url) as log:
            beside = []

            def decide(_):
                beside.extend(asyncio.ensure_future(log.append("b", value)) for value in "12")
                return ["decided"]

            await log.append("b", 0)
            with pytest.raises(LogReplacedError) as refusal:
                await log.decide("a", decide)
            assert (refusal.value.lost_from, refusal.value.lost_before) == (7, 10)
            assert len(await asyncio.gather(*beside)) == 2

    asyncio.run(main())
    assert any(count > 1 and place == "5/A,10/B" for count, place in server.appends)
