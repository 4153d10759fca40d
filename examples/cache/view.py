"""A view in memory, which counts the events of each order and can wait for your own write."""

import asyncio
from collections import Counter

from replicated_log import AsyncLog


class View:
    def __init__(self) -> None:
        self.events: Counter[str | None] = Counter()
        self.end = -1
        self.moved = asyncio.Condition()

    async def follow(self, log: AsyncLog) -> None:
        async for entry in log.follow("order-*", caught_up=self.reach):
            if not entry.erased:
                self.events[entry.stream] += 1

    async def reach(self, end: int) -> None:
        """The view has every entry below this offset."""
        async with self.moved:
            self.end = end
            self.moved.notify_all()

    async def wait_for(self, end: int) -> None:
        async with self.moved:
            await self.moved.wait_for(lambda: self.end >= end)


async def main() -> None:
    async with AsyncLog.from_env() as log:
        view = View()
        follower = asyncio.create_task(view.follow(log))
        await view.wait_for(0)  # ready: the view has what the log had at the start
        stored = await log.append("order-19", {"type": "placed"})
        await view.wait_for(stored.offset + 1)  # the view has your own write
        print(view.events["order-19"])
        follower.cancel()


asyncio.run(main())
