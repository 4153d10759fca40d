"""One client's decisions on a stream take turns."""

import asyncio
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest

from replicated_log import AsyncLog, ConflictError, Entry, Log, UnavailableError, testing

CALLS = 50
STREAMS = [["a", "b"], ["b", "a"]] * (CALLS // 2)


class Counter:
    """Appends the length of the stream "a"."""

    rounds = 0

    def __call__(self, entries: dict[str, list[Entry]]) -> dict[str, list[object]]:
        self.rounds += 1
        return {"a": [len(entries["a"])]}

    def check(self, log: Log) -> None:
        assert [entry.data for entry in log.read("a")] == list(range(CALLS))
        assert self.rounds == CALLS


def test_threads_decide_one_after_another(log: Log) -> None:
    counter = Counter()

    with ThreadPoolExecutor(CALLS) as threads:
        list(threads.map(lambda streams: log.decide_all(streams, counter), STREAMS))

    counter.check(log)
    with pytest.raises(ConflictError):
        log.append("a", CALLS, expect={"a": CALLS - 1})


def test_tasks_decide_one_after_another(log: Log, log_node: testing.TestLog) -> None:
    counter = Counter()

    async def main() -> None:
        async with AsyncLog(log_node.url) as client:
            await asyncio.gather(*(client.decide_all(streams, counter) for streams in STREAMS))

    asyncio.run(main())

    counter.check(log)


def test_a_function_may_decide_on_its_own_stream(log: Log) -> None:
    def outer(entries: list[Entry]) -> list[str]:
        if not entries:
            log.decide("a", lambda _: ["inner"])
        return ["outer"]

    log.decide("a", outer)

    assert [entry.data for entry in log.read("a")] == ["inner", "outer"]


def test_a_generator_may_decide_on_its_own_stream(log: Log) -> None:
    def outer(entries: list[Entry]) -> Iterator[str]:
        if not entries:
            log.decide("a", lambda _: ["inner"], timeout=10)
        yield "outer"

    log.decide("a", outer)

    assert [entry.data for entry in log.read("a")] == ["inner", "outer"]


def test_a_decision_that_hangs_holds_up_only_its_stream_until_its_turn_lapses(log: Log, log_node: testing.TestLog) -> None:
    async def main() -> None:
        async with AsyncLog(log_node.url) as client:
            hang: asyncio.Future[list[object]] = asyncio.Future()
            hanging = asyncio.ensure_future(client.decide("a", lambda _: hang))
            cancelled = asyncio.ensure_future(client.decide("a", lambda _: ["cancelled"]))
            late = asyncio.ensure_future(client.decide("a", lambda _: ["late"], timeout=0.3))
            others = asyncio.gather(client.decide("a", lambda _: ["patient"]), client.decide("b", lambda _: ["other"]))
            with pytest.raises(UnavailableError, match="earlier decisions"):
                await late
            cancelled.cancel()
            await others
            hang.set_result([])
            await hanging

    asyncio.run(main())

    assert [entry.data for entry in log.read()] == ["other", "patient"]
