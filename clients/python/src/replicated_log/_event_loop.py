"""Carries steps out in an event loop."""

import asyncio
import heapq
import inspect
import itertools
import time
from collections.abc import AsyncGenerator, Awaitable, Callable
from contextlib import suppress
from typing import Any, NamedTuple, cast

import httpx

from . import _settings
from ._appends import NOT_SENT, AppendQueue, Pending
from ._decision_queue import DecisionQueue
from ._decisions import Decision
from ._nodes import LOGGER, Nodes
from ._steps import Call, Emit, Enqueue, Pause, Send, Spawn, Step, Steps, T, Turn
from ._types import Appended, OutcomeUnknownError, UnavailableError

_NUMBERS = itertools.count()


class Ticket(NamedTuple):
    """A call draws its ticket at once, although it may begin after a later call of the same task."""

    caller: int
    number: int

    @classmethod
    def draw(cls) -> "Ticket":
        try:
            return cls(id(asyncio.current_task()), next(_NUMBERS))
        except RuntimeError:  # no loop runs in this thread
            return cls(0, next(_NUMBERS))


class EventLoop:
    """The connections and the queue of one event loop. A task sends the requests while appends wait."""

    def __init__(self, nodes: Nodes, options: dict[str, Any]) -> None:
        self._http = httpx.AsyncHTTPTransport(**options)
        self._turns = asyncio.Semaphore(_settings.READ_CONNECTIONS)
        self._queue = AppendQueue(nodes)
        self._decisions = DecisionQueue()
        self._sender: asyncio.Task[None] | None = None
        self._spawned: list[asyncio.Task[None]] = []
        self._has_room = asyncio.Event()
        self._arrived: dict[int, list[tuple[Ticket, Callable[[], object]]]] = {}  # a heap for each caller
        self._lifetime: AsyncGenerator[None, None] | None = None

    async def run(self, steps: Steps[T]) -> T:
        return cast(T, await self.advance(steps))

    async def advance(self, steps: Steps[T]) -> T | Emit:
        """Carries steps out until they end, or have results for the caller."""
        resume: Callable[[Any], Step] = steps.send
        result: Any = None
        while True:
            try:
                step = resume(result)
            except StopIteration as end:
                return cast(T, end.value)
            if isinstance(step, Emit):
                return step
            try:
                resume, result = steps.send, await self._carry_out(step)
            except BaseException as error:
                resume, result = steps.throw, error

    async def _carry_out(self, step: Send | Spawn | Pause | Turn | Enqueue | Call) -> Any:
        if isinstance(step, Pause):
            return await asyncio.sleep(max(0, step.seconds))
        if isinstance(step, Spawn):
            self._spawned = [task for task in self._spawned if not task.done()]
            return self._spawned.extend(asyncio.ensure_future(self.run(steps)) for steps in step.each)
        if isinstance(step, Turn):
            return await self._turn(step.seconds)
        if isinstance(step, Enqueue):
            return await self.append(step.append, Ticket.draw())
        if isinstance(step, Call):
            return await self._call(step)
        if self._lifetime is None:
            self._lifetime = self._close_with_the_loop()
            await anext(self._lifetime)
        # In a task of its own, because older releases of anyio lose a cancellation that comes while they connect.
        sending = asyncio.ensure_future(self._send(step.request))
        try:
            return await asyncio.shield(sending)
        finally:
            sending.cancel()

    async def _close_with_the_loop(self) -> AsyncGenerator[None, None]:
        """`asyncio.run` ends each open generator before it closes its loop."""
        try:
            yield
        finally:
            await self._http.aclose()

    async def _turn(self, seconds: float) -> Callable[[], None] | None:
        try:
            await (asyncio.wait_for(self._turns.acquire(), seconds) if self._turns.locked() else self._turns.acquire())
        except asyncio.TimeoutError:
            return None
        return self._turns.release

    def _arrive(self, ticket: Ticket, enter: Callable[[], object]) -> None:
        """Lets a call enter the queue once the tasks of earlier calls have begun."""
        heapq.heappush(self._arrived.setdefault(ticket.caller, []), (ticket, enter))
        asyncio.get_running_loop().call_soon(self._admit, ticket)

    def _admit(self, ticket: Ticket) -> None:
        heap = self._arrived.get(ticket.caller, [])
        while heap and heap[0][0] <= ticket:
            heapq.heappop(heap)[1]()
        if not heap:
            self._arrived.pop(ticket.caller, None)

    async def _admit_earlier_calls(self) -> None:
        await asyncio.sleep(0)
        for caller in list(self._arrived):
            self._admit(Ticket(caller, next(_NUMBERS)))

    async def erase(self, ticket: Ticket, steps: Steps[T], patience: float) -> T:
        return await self._in_turn(ticket, self._queue.erasing(steps, time.monotonic(), patience), self.run, is_erasure=True)

    async def decide(self, ticket: Ticket, decision: Decision, steps: Steps[T]) -> T:
        async def behind_earlier_decisions(steps: Steps[T]) -> T:
            turn = asyncio.Event()
            with self._decisions.place(decision, turn.set) as waits:
                for seconds in waits:
                    with suppress(asyncio.TimeoutError):
                        await asyncio.wait_for(turn.wait(), seconds)
                return await self.run(steps)

        return await self._in_turn(ticket, steps, behind_earlier_decisions, timeout=decision.deadline - time.monotonic())

    async def _in_turn(
        self,
        ticket: Ticket,
        steps: Steps[T],
        run: Callable[[Steps[T]], Awaitable[T]],
        *,
        is_erasure: bool = False,
        timeout: float | None = None,
    ) -> T:
        """Runs the steps once the earlier appends and erasures have their outcomes."""
        order, turn, number = self._queue.order, asyncio.Event(), 0
        steps = self._queue.unless_erasure_fails(steps)

        def enter() -> None:
            nonlocal number
            number = order.begin(is_erasure)
            order.at_turn(number, turn.set)
            if not is_erasure:
                order.end(number)

        self._arrive(ticket, enter)
        try:
            try:
                await asyncio.wait_for(turn.wait(), timeout)
            except asyncio.TimeoutError:
                raise UnavailableError(NOT_SENT) from None
            return await run(steps)
        finally:
            self._admit(ticket)
            order.end(number)

    def _enqueue(self, append: Pending) -> None:
        self._queue.add(append)
        if self._sender is None or self._sender.done():
            self._sender = asyncio.get_running_loop().create_task(self._send_all())

    async def append(self, append: Pending, ticket: Ticket) -> Appended:
        loop = asyncio.get_running_loop()
        settled: asyncio.Future[None] = loop.create_future()
        timer: asyncio.TimerHandle

        def expire() -> None:
            nonlocal timer
            if (left := self._queue.seconds_left(append)) > 0:
                timer = loop.call_later(left, expire)
            else:
                self._queue.give_up(append)

        timer = loop.call_later(self._queue.seconds_left(append), expire)
        append.notify = lambda: None if settled.done() else settled.set_result(None)
        self._arrive(ticket, lambda: self._enqueue(append))
        try:
            await settled
        except asyncio.CancelledError as cancellation:
            self._admit(ticket)
            error = self._queue.give_up(append, "The call was cancelled")
            error = error or append.unknown("The call was cancelled as its answer came")
            if isinstance(error, OutcomeUnknownError):
                LOGGER.warning("A cancelled append may be stored; its key is %s", append.key)
            raise cancellation from error
        finally:
            timer.cancel()
        return append.result()

    async def _send_all(self) -> None:
        try:
            while self._queue.size > 0:
                if (held := self._queue.held()) is not None:
                    await self._turn_of(held.number)
                await self.run(self._queue.attempt(float("inf")))
                self._has_room.set()
        finally:
            self._queue.give_up_all("The event loop ends")
            self._has_room.set()

    async def _turn_of(self, number: int) -> None:
        turn = asyncio.Event()
        self._queue.order.at_turn(number, turn.set)
        await turn.wait()

    async def ready(self) -> None:
        await self._admit_earlier_calls()
        while self._queue.is_full():
            self._has_room.clear()
            await self._has_room.wait()

    async def finish_erasures(self) -> None:
        await self._admit_earlier_calls()
        await self._turn_of(self._queue.order.behind_erasures())

    async def close(self) -> None:
        """The client is closed already, so the queue gets no further append."""
        if self._sender is not None:
            if self._queue.size == 0:
                self._sender.cancel()
            await asyncio.wait([self._sender])
        if running := [task for task in self._spawned if task.cancel()]:
            await asyncio.wait(running)
        if self._lifetime is not None:
            await self._lifetime.aclose()

    async def _send(self, request: httpx.Request) -> httpx.Response:
        response = await self._http.handle_async_request(request)
        try:
            await response.aread()
        finally:
            await response.aclose()
        return response

    async def _call(self, call: Call) -> Any:
        result = call.function(call.argument)
        if not inspect.isawaitable(result):
            return result
        running = asyncio.ensure_future(result)
        try:
            await asyncio.sleep(0)  # a function that does not wait is done by then, and needs no timer
            await self._wait_for(running, call)
            if running.cancelled():  # not this task, so it counts as a failure of the function
                raise RuntimeError("The function has ended with a CancelledError")
            return running.result()
        finally:
            if running.cancel():
                await self._wait_for(running, call)  # the lease is kept until the handler has ended
                if not running.cancelled() and (error := running.exception()) is not None:
                    LOGGER.warning("A function failed while it was being cancelled", exc_info=error)

    async def _wait_for(self, running: "asyncio.Future[Any]", call: Call) -> None:
        while not running.done():
            await asyncio.wait([running], timeout=call.seconds or None)
            if call.meanwhile is not None and not running.done():
                await self.run(call.meanwhile())
