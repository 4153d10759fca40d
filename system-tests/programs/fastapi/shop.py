"""A service in FastAPI, for uvicorn. It keeps a view in memory, and answers once the view has its own write."""

import asyncio
from collections import Counter
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from fastapi import FastAPI
from pydantic import BaseModel

from replicated_log import AsyncLog, Entry

log = AsyncLog.from_env()


class Payment(BaseModel):
    type: str = "paid"
    id: int


class View:
    def __init__(self) -> None:
        self.payments: Counter[str] = Counter()
        self._end = -1
        self._moved = asyncio.Condition()

    async def follow(self) -> None:
        async for entry in log.follow("order-*", caught_up=self._reach):
            self.payments[entry.stream] += 1

    async def _reach(self, end: int) -> None:
        async with self._moved:
            self._end = end
            self._moved.notify_all()

    async def wait_for(self, end: int) -> None:
        async with self._moved:
            await self._moved.wait_for(lambda: self._end >= end)


@asynccontextmanager
async def lifespan(app: FastAPI) -> AsyncIterator[None]:
    app.state.view = View()
    follower = asyncio.create_task(app.state.view.follow())
    await app.state.view.wait_for(0)
    yield
    follower.cancel()


app = FastAPI(lifespan=lifespan)


@app.get("/ready")
async def ready() -> None:
    pass


@app.post("/payments/{order}")
async def pay(order: int, payment: Payment) -> dict[str, int]:
    offset = (await log.append(f"order-{order}", payment)).offset
    await app.state.view.wait_for(offset + 1)
    return {"offset": offset, "payments": app.state.view.payments[f"order-{order}"]}


@app.post("/other-payments/{order}")
async def pay_once(order: int, payment: Payment) -> dict[str, int | None]:
    def decision(entries: list[Entry]) -> list[Payment]:
        return [] if any(entry.data["id"] == payment.id for entry in entries) else [payment]

    stored = await log.decide(f"order-{order}", decision)
    return {"offset": stored.offset if stored else None}
