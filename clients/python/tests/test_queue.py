"""Appends that share requests, seen at a proxy in front of the node."""

import asyncio
import http.server
import json
import signal
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import httpx
import pytest

from replicated_log import AsyncLog, Log, OutcomeUnknownError, RefusedError, UnavailableError


@pytest.fixture
def proxy(log, log_node):
    """Notes connections and appends. Holds each append while `is_open` is clear, and refuses the token "expired"."""

    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True

        def do_GET(self):
            server.ports.add(self.client_address[1])
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            if body:
                server.requests.append([json.loads(line) for line in body.splitlines()])
                server.has_request.set()
                server.is_open.wait()
            kind = {"Content-Type": self.headers.get("Content-Type", "text/plain")}
            is_expired = self.headers.get("Authorization") == "Bearer expired"
            answer = httpx.Response(401) if is_expired else node.request(self.command, self.path, content=body, headers=kind)
            self.send_response(answer.status_code)
            self.send_header("Content-Length", str(len(answer.content)))
            self.end_headers()
            self.wfile.write(answer.content)

        do_POST = do_GET

        def log_message(self, *_):
            pass

    with (
        httpx.Client(base_url=log_node.url, trust_env=False, timeout=30) as node,
        http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server,
    ):
        server.url, server.ports, server.requests = f"http://127.0.0.1:{server.server_port}", set(), []
        server.is_open, server.has_request = threading.Event(), threading.Event()
        server.is_open.set()
        threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01}).start()
        yield server
        server.is_open.set()
        server.shutdown()


def data(log):
    return [entry.data for entry in log.read("a")]


def test_many_calls_need_few_connections_and_a_bad_one_fails_alone(log, proxy):
    async def main():
        async with AsyncLog(proxy.url) as client:
            appends = [client.append("a", i, w=1 if i != 7 else [], expect={"b": "x"} if i == 9 else None) for i in range(3_000)]
            outcomes = await asyncio.gather(*appends, return_exceptions=True)
            await asyncio.gather(*(anext(client.read_newest("a", 1)) for _ in range(50)))
            return outcomes

    outcomes = asyncio.run(main())

    assert [i for i, outcome in enumerate(outcomes) if isinstance(outcome, RefusedError)] == [7, 9]
    assert data(log) == [i for i in range(3_000) if i not in (7, 9)]
    assert len(proxy.ports) <= 8 and len(proxy.requests) < 100


def test_threads_share_a_request(log, proxy):
    proxy.is_open.clear()
    with Log(proxy.url) as client, ThreadPoolExecutor(20) as threads:
        results = [threads.submit(client.append, "a", 0)]
        proxy.has_request.wait(10)
        for number in range(1, 20):
            results.append(threads.submit(client.append, "a", number))
            while client._here()._queue.size <= number:
                time.sleep(0.001)
        proxy.is_open.set()

        assert [result.result().offset for result in results] == list(range(20))
    assert [len(request) for request in proxy.requests] == [1, 19]


def test_a_cancelled_append_learns_what_became_of_it(log, proxy):
    async def append(client, value):
        try:
            await client.append("a", value)
        except asyncio.CancelledError as cancellation:
            return cancellation.__cause__

    async def main():
        async with AsyncLog(proxy.url) as client:
            sent = asyncio.create_task(append(client, "sent"))
            await asyncio.to_thread(proxy.has_request.wait, 10)
            waiting = asyncio.create_task(append(client, "waiting"))
            await asyncio.sleep(0)
            sent.cancel(), waiting.cancel()
            unknown, unsent = await sent, await waiting
            proxy.is_open.set()
            await client.append("a", "sent", key=unknown.key, since=unknown.since)
            return unknown, unsent

    proxy.is_open.clear()
    unknown, unsent = asyncio.run(main())

    assert (type(unknown), type(unsent)) == (OutcomeUnknownError, UnavailableError)
    assert data(log) == ["sent"]
    assert proxy.requests[-1][0]["since"] == 0


def test_a_full_queue_makes_the_caller_wait_and_a_close_finishes_it(log, proxy):
    async def main():
        async with AsyncLog(proxy.url) as client:
            tasks = [asyncio.create_task(client.append("a", i)) for i in range(10_000)]
            ready = asyncio.create_task(client.ready())
            await asyncio.to_thread(proxy.has_request.wait, 10)
            was_full = not ready.done()
            proxy.is_open.set()
            await ready
        return was_full, [task.result().offset for task in tasks]

    proxy.is_open.clear()

    assert asyncio.run(main()) == (True, list(range(10_000)))


def test_a_close_finishes_new_tasks_also_through_failures(log, log_node):
    tokens = iter(["not yet"] * 3)

    async def main():
        async with AsyncLog(log_node.url, token=lambda: next(tokens, "")) as client:
            tasks = [asyncio.create_task(client.append("a", i)) for i in range(10)]
        return [task.result().offset for task in tasks]

    assert asyncio.run(main()) == data(log) == list(range(10))


def test_a_signal_handler_can_append_and_close(log, proxy):
    client = Log(proxy.url)

    def handler(*_):
        proxy.is_open.set()
        client.append("b", "from the handler")
        client.close()

    main = threading.get_ident()
    former = signal.signal(signal.SIGUSR1, handler)
    proxy.is_open.clear()
    threading.Thread(target=lambda: proxy.has_request.wait(10) and signal.pthread_kill(main, signal.SIGUSR1)).start()
    try:
        client.append("a", "interrupted")
    finally:
        signal.signal(signal.SIGUSR1, former)

    assert sorted(entry.data for entry in log.read()) == ["from the handler", "interrupted"]
    with pytest.raises(UnavailableError, match="closed"):
        client.append("a", "too late")


def test_a_follower_waits_for_a_renewed_token(log, proxy):
    log.append("a", 1)
    tokens = iter(["good", "expired", "expired"])

    with Log(proxy.url, token=lambda: next(tokens, "renewed")) as client:
        follower = client.follow("a")
        first = next(follower)
        log.append("a", 2)

        assert [first.data, next(follower).data] == [1, 2]


def test_the_wait_behind_answered_erasures_does_not_count(log, proxy):
    proxy.is_open.wait = lambda: time.sleep(0.2)  # a slow link

    async def main():
        async with AsyncLog(proxy.url, timeout=3) as slow:
            return await asyncio.gather(*[slow.erase("b") for _ in range(20)], slow.append("a", 1), return_exceptions=True)

    assert {refusal.type for refusal in asyncio.run(main())[:-1]} == {"nothing-to-erase"}
    assert data(log) == [1]


def test_the_calls_behind_an_erasure_without_an_answer_are_not_sent(log, proxy):
    proxy.is_open.clear()

    async def main():
        async with AsyncLog(proxy.url) as client:
            erasure = asyncio.create_task(client.erase("b"))
            calls = client.append("a", 1), client.decide("a", lambda _: [2]), client.erase("c")
            behind = asyncio.gather(*calls, return_exceptions=True)
            await asyncio.to_thread(proxy.has_request.wait)
            erasure.cancel()
            proxy.is_open.set()
            outcomes = await behind
            await client.append("a", 3)
            return outcomes

    assert [type(outcome) for outcome in asyncio.run(main())] == [UnavailableError] * 3
    assert data(log) == [3]


def test_a_thread_behind_an_erasure_without_an_answer_does_not_append(log, proxy):
    proxy.is_open.clear()
    with Log(proxy.url, timeout=2) as client, ThreadPoolExecutor() as threads:
        threads.submit(client.erase, "b")
        proxy.has_request.wait()
        with pytest.raises(UnavailableError, match="earlier erasure"):
            client.append("a", 1, timeout=20)


def test_a_consumer_stores_its_position_although_its_client_is_closed(log, log_node):
    log.append("a", 1)
    closing = Log(log_node.url)
    closing.consume("c", "a", lambda entry: closing.close())
    [last] = log.read_newest("consumer:c", 1)
    assert last.data["next"] > 0 and "owner" not in last.data


def last_position(log):
    return next(log.read_newest("consumer:c")).data


def hold_next_append(proxy):
    proxy.has_request.clear()
    proxy.is_open.clear()
    assert proxy.has_request.wait(20)


@pytest.mark.parametrize("renewals", [0, 2])
def test_a_consumer_that_is_cancelled_during_a_renewal_keeps_its_lease_and_then_releases_it(log, proxy, caplog, renewals):
    log.append("a", 1)

    async def main():
        async def await_serial(serial):
            async for position in direct.follow("consumer:c"):
                if position.data["serial"] >= serial:
                    return

        async def handle(entry):
            await asyncio.to_thread(hold_next_append, proxy)
            held = last_position(log)["serial"] + 1
            task.cancel()
            try:
                await asyncio.Event().wait()
            finally:
                proxy.is_open.set()
                await asyncio.wait_for(await_serial(held + renewals), 10)

        async with AsyncLog(proxy.url) as client, AsyncLog.from_env() as direct:
            task = asyncio.create_task(client.consume("c", "a", handle, lease=1))
            with pytest.raises(asyncio.CancelledError):
                await task

    asyncio.run(main())

    assert last_position(log) == {"streams": "a", "next": 0, "generation": 0}
    assert "failed" not in caplog.text


def press_ctrl_c(proxy):
    assert proxy.has_request.wait(20)
    signal.pthread_kill(threading.main_thread().ident, signal.SIGINT)
    proxy.is_open.set()


def test_ctrl_c_during_a_take_over_releases_the_lease(log, proxy):
    proxy.is_open.clear()
    with Log(proxy.url) as client, ThreadPoolExecutor() as threads, pytest.raises(KeyboardInterrupt):
        threads.submit(press_ctrl_c, proxy)
        client.consume("c", "a", print)

    assert last_position(log) == {"streams": "a", "next": 0, "generation": 0}


def test_ctrl_c_during_a_renewal_that_outlasts_the_handler_releases_the_lease(log, proxy):
    log.append("a", 1)

    def handle(entry):
        hold_next_append(proxy)
        threading.Timer(0.2, press_ctrl_c, [proxy]).start()

    with Log(proxy.url) as client, pytest.raises(KeyboardInterrupt):
        client.consume("c", "a", handle, lease=1)

    assert "owner" not in last_position(log)
