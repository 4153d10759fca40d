"""Calls that a program starts without waiting for them."""

import asyncio
from unittest.mock import create_autospec

from replicated_log import AsyncLog


def run(url, program):
    async def main():
        async with AsyncLog(url) as log:
            await program(log)

    asyncio.run(main())


def test_a_task_stores_the_values_of_its_call(log, log_node):
    async def program(log):
        row, tasks = {}, []
        for number in range(3):
            row["n"] = number
            tasks.append(asyncio.create_task(log.append("a", row)))
        await asyncio.gather(*tasks)

    run(log_node.url, program)
    assert [entry.data["n"] for entry in log.read("a")] == [0, 1, 2]


def test_an_awaited_call_does_not_overtake_a_task_that_has_not_begun(log, log_node):
    async def program(log):
        log.append("a", "never awaited").close()
        tasks = [asyncio.create_task(log.append("a", "secret"))]
        await log.erase("a")
        tasks += [asyncio.create_task(call) for call in (log.append("a", "secret"), log.erase("a"), log.append("a", "one"))]
        await log.append("a", "two")
        await asyncio.gather(*tasks)

    run(log_node.url, program)
    assert [None if entry.erased else entry.message for entry in log.read("a")] == [None, None, "one", "two"]


def test_the_calls_of_different_tasks_keep_the_order_in_which_they_begin(log, log_node):
    tasks = []

    async def program(log):
        async def save(value):
            await log.append("a", value)

        await asyncio.gather(save(1), log.append("a", 2))
        tasks.append(asyncio.create_task(save(3)))  # the close finishes it

    run(log_node.url, program)
    assert [entry.data for entry in log.read("a")] == [1, 2, 3]


def test_a_cancelled_erasure_frees_the_appends_behind_it(log, log_node):
    async def program(log):
        first, erasure = asyncio.create_task(log.append("a", "one")), asyncio.create_task(log.erase("a"))
        await asyncio.sleep(0)
        erasure.cancel()
        await asyncio.gather(first, log.append("a", "two"))

    run(log_node.url, program)
    assert [entry.message for entry in log.read("a")] == ["one", "two"]


def test_the_close_finishes_an_erasure(log, log_node):
    tasks = []

    async def program(log):
        tasks.extend(asyncio.create_task(call) for call in (log.append("a", "secret"), log.erase("a")))

    run(log_node.url, program)
    assert [entry.erased for entry in log.read("a")] == [True]


def test_a_wrong_value_fails_at_the_await(log, log_node):
    async def program(log):
        outcomes = await asyncio.gather(log.append("a", object()), log.append("a", "one"), return_exceptions=True)
        assert isinstance(outcomes[0], TypeError)

    run(log_node.url, program)
    assert [entry.message for entry in log.read("a")] == ["one"]


def test_a_mock_of_the_client_can_be_awaited():
    mock = create_autospec(AsyncLog, instance=True)
    asyncio.run(mock.append("a", "one"))
    mock.append.assert_awaited_once_with("a", "one")
