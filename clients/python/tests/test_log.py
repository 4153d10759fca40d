"""What only this client does. ../../scenarios.txt has what all clients do."""

import asyncio
import collections
import contextvars
import dataclasses
import enum
import http.server
import os
import socket
import threading
import time
import uuid
from datetime import datetime, timedelta, timezone
from decimal import Decimal

import httpx
import pytest

from replicated_log import AsyncLog, Log, RefusedError, UnavailableError
from replicated_log.testing import TestLog

MADE_AT_IMPORT = Log.from_env()


class Model:
    """As a model of pydantic, which yields its fields."""

    def __iter__(self):
        yield "cents", 12

    def model_dump(self, mode):
        return dict(self)


@pytest.fixture
def stranger():
    """A web server that is no node. It notes each token, and answers with `status`."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            server.tokens.append(self.headers["Authorization"])
            body = b'{"role":"PRIMARY"}' if self.command == "GET" and server.status == 200 else b""
            self.send_response(404 if self.command == "POST" else server.status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        do_POST = do_GET

    with http.server.HTTPServer(("127.0.0.1", 0), Handler) as server:
        server.tokens, server.status, server.url = [], 401, f"http://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01}).start()
        yield server
        server.shutdown()


def test_values_come_back(log):
    values = [{"a": [1, None]}, "text", "", "NaN", 17, 2**53 + 1, None]
    log.append_all({"a": values})

    assert [entry.data for entry in log.read("a")] == values


@pytest.mark.parametrize(
    "call, cause",
    [
        (lambda log: log.append("a/b", 1), "Invalid name"),
        (lambda log: log.append("a", float("nan")), "not JSON compliant"),
        (lambda log: log.append("a", b"bytes"), "not JSON serializable"),
        (lambda log: log.append_all({"a": "text"}), "list of values"),
        (lambda log: log.decide("a", lambda entries: {"type": "one"}), "list of values"),
        (lambda log: log.decide("a", lambda entries: collections.namedtuple("Paid", "id cents")(1, 2)), "list of values"),
        (lambda log: log.decide("a", lambda entries: Model()), "list of values"),
        (lambda log: log.decide_all(["a"], lambda entries: [1]), "for each stream"),
        (lambda log: log.append("a", "cut \ud83d"), "half of a surrogate pair"),
        (lambda log: log.append("a", 1, key=17), "A key must"),
        (lambda log: list(log.read("a*b")), "last character"),
        (lambda log: list(log.read("a", since=datetime.now())), "needs its zone"),
    ],
)
def test_a_mistake_stores_nothing(log, call, cause):
    with pytest.raises((ValueError, TypeError), match=cause):
        call(log)

    assert list(log.read()) == []


def test_reads_by_time(log):
    log.append("a", "old")
    time.sleep(0.005)
    log.append("a", "new")
    moment = next(log.read_newest("a")).time.astimezone(timezone(timedelta(hours=5, minutes=30)))

    assert [entry.data for entry in log.read("a", since=moment)] == ["new"]
    assert [entry.data for entry in log.read("a", until=moment)] == ["old"]
    assert [entry.data for entry in log.read_newest("a", until=moment)] == ["old"]


def test_a_slow_handler_keeps_its_lease(log):
    log.append("a", "slow")
    stop, seen = threading.Event(), []

    def handle(entry):
        seen.append(entry.data)
        time.sleep(3)
        stop.set()

    instances = [threading.Thread(target=log.consume, args=("c", "a", handle), kwargs={"lease": 1, "stop": stop}) for _ in "12"]
    for instance in instances:
        instance.start()
    for instance in instances:
        instance.join()

    assert seen == ["slow"]


def test_one_thread_renews_for_all_entries_and_ends_with_the_consumer(log):
    log.append_all({"a": range(50)})
    before, seen = set(threading.enumerate()), set()

    def handle(entry):
        seen.update(set(threading.enumerate()) - before)
        if entry.data == 49:
            raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        log.consume("c", "a", handle)

    assert [(thread.name, thread.is_alive()) for thread in seen] == [("replicated-log-lease", False)]
    assert next(log.read_newest("consumer:c")).data == {"streams": "a", "next": 49, "generation": 0}


def test_each_async_handler_has_its_own_task_and_context_and_keeps_the_lease(log):
    log.append_all({"a": ["quick", "slow"]})
    tenant, seen = contextvars.ContextVar("tenant", default=None), {}

    async def main():
        stop = asyncio.Event()

        async def handle(entry):
            seen[asyncio.current_task()] = tenant.get()
            tenant.set(entry.data)
            if entry.data == "slow":
                async for position in client.follow("consumer:c"):
                    if position.data["serial"] > 3:
                        return stop.set()

        async with AsyncLog.from_env() as client:
            await asyncio.wait_for(client.consume("c", "a", handle, lease=1, stop=stop), 60)

    asyncio.run(main())

    assert list(seen.values()) == [None, None]


def test_a_cancelled_consumer_releases_its_name_and_keeps_its_entry(log):
    log.append_all({"a": ["done", "hangs"]})

    async def main():
        began = asyncio.Event()

        async def handle(entry):
            if entry.data == "hangs":
                began.set()
                await asyncio.Event().wait()

        async with AsyncLog.from_env() as client:
            task = asyncio.create_task(client.consume("c", "a", handle, attempts=1))
            await began.wait()
            task.cancel()
            with pytest.raises(asyncio.CancelledError):
                await task

    asyncio.run(main())

    assert next(log.read_newest("consumer:c")).data == {"streams": "a", "next": 1, "generation": 0}


def test_a_cancelled_handler_keeps_the_lease_while_it_cleans_up(log, caplog):
    log.append("a", "hangs")

    async def main():
        async def renewals():
            async for position in client.follow("consumer:c"):
                if position.data["serial"] > 3:
                    raise ValueError("renewed during the cleanup")

        async def handle(entry):
            task.cancel()
            try:
                await asyncio.Event().wait()
            finally:
                await asyncio.wait_for(renewals(), 20)

        async with AsyncLog.from_env() as client:
            task = asyncio.create_task(client.consume("c", "a", handle, lease=1))
            with pytest.raises(asyncio.CancelledError):
                await task

    asyncio.run(main())

    assert [str(record.exc_info[1]) for record in caplog.records if "being cancelled" in record.message] == [
        "renewed during the cleanup"
    ]
    assert next(log.read_newest("consumer:c")).data == {"streams": "a", "next": 0, "generation": 0}


def test_warns_of_a_failed_renewal(log, caplog):
    log.append("a", "slow")
    stop = threading.Event()

    def handle(entry):
        log.append("consumer:c", {"streams": "a", "next": 1, "generation": 1})
        deadline = time.monotonic() + 20
        while "failed to renew" not in caplog.text and time.monotonic() < deadline:
            time.sleep(0.05)
        stop.set()

    log.consume("c", "a", handle, lease=1, stop=stop)

    assert caplog.text.count("failed to renew") == 1


def test_an_async_handler_is_not_taken_for_done(log):
    async def handle(entry):
        pass

    with pytest.raises(TypeError, match="needs AsyncLog"):
        log.consume("c", "a", handle)


def test_an_entry_that_ends_each_owner_is_set_aside(log):
    log.append_all({"a": ["fatal", "good"]})
    log.append("consumer:c", {"streams": "a", "next": 0, "owner": "dead", "leaseMs": 1000, "serial": 2, "attempts": 2})
    stop, seen = threading.Event(), []

    log.consume("c", "a", lambda entry: (seen.append(entry.data), stop.set()), attempts=2, stop=stop)

    assert seen == ["good"]
    assert [record.data["message"] for record in log.read("failed:c")] == ["fatal"]


def test_a_wrong_path_is_not_repeated(log_node):
    with Log(log_node.url + "/wrong/", timeout=600) as log, pytest.raises((UnavailableError, RefusedError), match="404"):
        log.append("a", 1)


def test_a_closed_port_is_named():
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        with Log(f"http://127.0.0.1:{unused.getsockname()[1]}", timeout=0.3) as log:
            with pytest.raises(UnavailableError, match="connection refused"):
                log.append("a", 1)


def test_the_token_file_is_read_again_and_never_shown(stranger, tmp_path):
    file = tmp_path / "token"
    file.write_text("\ufeffold-secret\r\n")
    with Log(stranger.url, token_file=file) as log:
        for text in ("old-secret", "new-secret"):
            with pytest.raises(RefusedError, match="^401") as refusal:
                log.append("a", 1)
            assert stranger.tokens.pop() == f"Bearer {text}"
            assert "secret" not in str(refusal.value)
            file.write_text("new-secret\n", "utf-16")


def test_the_fixture_empties_no_log_without_the_testing_api(stranger, monkeypatch):
    stranger.status = 200
    monkeypatch.setenv("REPLICATEDLOG_TEST_URL", stranger.url)

    with pytest.raises(RefusedError, match="was not emptied"):
        TestLog().empty()


def test_shares_no_connection_with_a_forked_child(log):
    log.append("a", "parent")
    inherited = log._here().http
    child = os.fork()
    if child == 0:
        os._exit(0 if log.append("a", "child") and log._here().http is not inherited else 1)

    assert os.waitpid(child, 0)[1] == 0
    assert [entry.data for entry in log.read("a")] == ["parent", "child"]


def test_stops_following_inside_a_page(log):
    log.append_all({"a": ["[" * 5000, 2, 3]})
    stop = threading.Event()

    assert [stop.set() or entry.data for entry in log.follow("a", stop=stop)] == ["[" * 5000]


@pytest.mark.parametrize("handler", [lambda entry: (yield), lambda entry: asyncio.sleep(0)])
def test_passes_no_entry_whose_handler_has_not_run(log, handler):
    log.append("a", 1)

    with pytest.raises(TypeError):
        log.consume("c", "a", handler, attempts=1)

    assert next(log.read_newest("consumer:c")).data["next"] == 0


def test_takes_a_cancellation_inside_the_handler_for_its_failure(log):
    log.append_all({"a": ["cancels", "stops"]})

    async def main():
        stop = asyncio.Event()

        async def handler(entry):
            if entry.data == "cancels":
                raise asyncio.CancelledError
            stop.set()

        async with AsyncLog.from_env() as client:
            await client.consume("c", "a", handler, attempts=1, stop=stop)

    asyncio.run(main())
    assert [record.data["offset"] for record in log.read("failed:c")] == [0]


def test_a_follower_can_be_cancelled_at_any_moment_of_its_start(log):
    async def cancel_after(turns):
        async with AsyncLog.from_env() as client:
            task = asyncio.ensure_future(anext(client.follow("a")))
            for _ in range(turns):
                await asyncio.sleep(0)
            task.cancel()
            await asyncio.wait([task], timeout=1)
            return task.cancelled()

    assert all(asyncio.run(cancel_after(turns)) for turns in range(1, 20))


def test_does_not_let_a_body_wait_behind_its_headers(log):
    log.append("a", 1)
    answer = log._here().http.handle_request(httpx.Request("GET", os.environ["REPLICATEDLOG_URL"] + "/api/v1/cluster"))

    assert answer.extensions["network_stream"].get_extra_info("socket").getsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY)
    answer.close()


def test_stores_common_types_without_loss(log_node, log):
    paid = dataclasses.make_dataclass("Paid", ["at", "sum", "id", "way", "model", "cut", "other"])
    way, key = enum.Enum("Way", {"CARD": "card"}).CARD, uuid.uuid4()
    at = datetime(2026, 12, 24, tzinfo=timezone.utc)
    value = paid(at, Decimal("12345678901234567890.10"), key, way, Model(), "\ud83d", {1})

    with Log(log_node.url, to_json=sorted) as client:
        assert client.append("a", value, key=key) == client.append("a", value, key=str(key))

    assert list(next(log.read("a")).data.values()) == [
        "2026-12-24T00:00:00+00:00", "12345678901234567890.10", str(key), "card", {"cents": 12}, "\ud83d", [1]
    ]


def test_stores_a_decimal_without_an_exponent_and_no_nan(log):
    log.append("a", [Decimal("0.00000001")])
    with pytest.raises(ValueError, match="no number"):
        log.append("a", [Decimal("NaN")])

    assert [entry.data for entry in log.read("a")] == [["0.00000001"]]


def test_a_client_from_before_the_fixture_writes_into_its_log(log):
    MADE_AT_IMPORT.append("a", 1)

    assert [entry.data for entry in log.read("a")] == [1]


def test_one_async_client_serves_many_loops_and_leaves_no_connection(log):
    client = AsyncLog.from_env()
    asyncio.run(client.append("a", 0))
    files = len(os.listdir("/proc/self/fd"))

    for number in range(1, 20):
        asyncio.run(client.append("a", number))

    assert [entry.data for entry in log.read("a")] == list(range(20))
    assert len(os.listdir("/proc/self/fd")) <= files + 1


def test_a_conflict_reads_only_the_new_entries(log):
    log.append("a", "old")
    seen = []

    def decision(entries):
        seen.append(entries[0])
        return ["mine"] if len(seen) > 1 else [log.append("a", "faster") and "too late"]

    log.decide("a", decision)

    assert seen[0] is seen[1]
    assert [entry.data for entry in log.read("a")] == ["old", "faster", "mine"]


@pytest.mark.parametrize("attempts", [None, 2])
def test_gets_past_an_entry_that_blocks_the_event_loop(log, caplog, attempts):
    log.append_all({"a": ["slow", "next"]})
    seen, stop = [], threading.Event()

    def handle(entry):
        seen.append(entry.data)
        time.sleep(4) if entry.data == "slow" else stop.set()

    def instance():
        asyncio.run(AsyncLog.from_env().consume("c", "a", handle, lease=1, attempts=attempts, stop=stop))

    instances = [threading.Thread(target=instance, daemon=True) for _ in "12"]
    for one in instances:
        one.start()

    assert stop.wait(30)
    for one in instances:
        one.join()
    assert seen.count("slow") == 2
    assert list(log.read("failed:c")) == []
    assert "blocked the event loop" in caplog.text


@pytest.mark.parametrize(
    "hangs, why", [(False, "the entry at offset 0 fails: KeyError: 'price'"), (True, "the handler of offset 0 has not returned")]
)
def test_says_why_a_consumer_is_held_up(log, hangs, why):
    log.append("a", 1)
    stop = threading.Event()
    arguments = ("c", "a", lambda entry: stop.wait() if hangs else {}["price"])
    consumer = threading.Thread(target=log.consume, args=arguments, kwargs={"stop": stop, "lease": 1})
    consumer.start()
    deadline = time.monotonic() + 20
    while not (failures := log.consumer_failures()) and time.monotonic() < deadline:
        time.sleep(0.01)
    stop.set()
    consumer.join()

    assert failures["c"].startswith(why)
    assert log.consumer_failures() == {}


def test_a_text_is_no_filter(log):
    with pytest.raises(TypeError, match="must be a dict"):
        log.read("a", where="type=paid")


def test_the_newest_entries_end_at_a_time(log):
    log.append("a", "old")
    since = next(log.read("a")).time + timedelta(milliseconds=1)
    while next(log.read("clock", start=log.append("clock", 0).offset)).time < since:
        pass
    log.append_all({"a": range(1_500)})

    for streams in ("a", "a*"):
        assert [entry.data for entry in log.read_newest(streams, since=since)] == list(reversed(range(1_500)))

    async def newest():
        async with AsyncLog.from_env() as other:
            return [entry.data async for entry in other.read_newest("a", since=since)]

    assert asyncio.run(newest()) == list(reversed(range(1_500)))


def test_erasing_a_prefix_is_a_call_of_its_own(log):
    with pytest.raises(ValueError, match="call erase_prefix"):
        log.erase("customer-*")
    with pytest.raises(ValueError, match="not empty"):
        log.erase_prefix("")
