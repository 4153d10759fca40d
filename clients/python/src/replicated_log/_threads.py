"""Carries steps out on the callers' threads."""

import inspect
import threading
import time
from collections.abc import Callable
from contextlib import closing
from typing import Any, cast

import httpx

from . import _settings
from ._appends import AppendQueue, Pending, append_alone
from ._decision_queue import DecisionQueue
from ._decisions import Decision
from ._lease_thread import LeaseThread
from ._nodes import Nodes
from ._steps import Call, Emit, Enqueue, Pause, Send, Spawn, Step, Steps, T, Turn, WrongFunctionError
from ._types import Appended


class Threads:
    """The connections and the queue of one process. A thread that waits for its append sends the next request for all."""

    def __init__(self, nodes: Nodes, options: dict[str, Any]) -> None:
        self.http = httpx.HTTPTransport(**options)
        self._nodes = nodes
        self._turns = threading.Semaphore(_settings.READ_CONNECTIONS)
        self._queue = AppendQueue(nodes)
        self._decisions = DecisionQueue()
        self._changed = threading.Condition()  # guards the queue and `_is_sending`
        self._is_sending = False
        self._appending: set[int] = set()  # the threads inside `append` or `erase`
        self._requests: set[object] = set()  # under way

    def run(self, steps: Steps[T]) -> T:
        return cast(T, self.advance(steps))

    def consume(self, steps: Steps[None]) -> None:
        with closing(LeaseThread(self.run)) as lease:
            self.advance(steps, lambda step: _finished(lease.call(step)) if isinstance(step, Call) else self._carry_out(step))

    def decide(self, decision: Decision, steps: Steps[T]) -> T:
        turn = threading.Event()
        with self._decisions.place(decision, turn.set) as waits:
            for seconds in waits:
                turn.wait(seconds)
            return self.run(steps)

    def advance(self, steps: Steps[T], carry_out: Callable[[Any], Any] | None = None) -> T | Emit:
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
                resume, result = steps.send, (carry_out or self._carry_out)(step)
            except BaseException as error:
                resume, result = steps.throw, error

    def _carry_out(self, step: Send | Spawn | Pause | Turn | Enqueue | Call) -> Any:
        if isinstance(step, Pause):
            return time.sleep(max(0, step.seconds))
        if isinstance(step, Spawn):
            return self._spawn(step.each)
        if isinstance(step, Turn):
            return self._turns.release if self._turns.acquire(timeout=max(0, step.seconds)) else None
        if isinstance(step, Enqueue):
            return self.append(step.append)
        return _finished(step.function(step.argument)) if isinstance(step, Call) else self._send(step.request)

    def _spawn(self, each: list[Steps[None]]) -> None:
        for steps in each:
            try:
                threading.Thread(target=self.run, args=(steps,), name="replicated-log-survey", daemon=True).start()
            except RuntimeError:  # Python may refuse a thread to a function of `atexit`
                self.run(steps)

    def append(self, append: Pending) -> Appended:
        thread = threading.get_ident()
        if thread in self._appending:  # a signal handler, which would wait for the append that it has interrupted
            return self.run(append_alone(self._nodes, append))
        self._appending.add(thread)
        try:
            with self._changed:
                self._queue.add(append)
                try:
                    while append.outcome is None:
                        self._wait_or_send(append)
                except BaseException as interruption:
                    raise interruption from self._queue.give_up(append, "The call was interrupted")
        finally:
            self._appending.discard(thread)
            self.close_if_due()
        return append.result()

    def erase(self, steps: Steps[T], patience: float) -> T:
        """Keeps its place among the appends of other threads."""
        self._nodes.require_open()
        thread = threading.get_ident()
        if thread in self._appending:  # a signal handler
            return self.run(steps)
        order, steps = self._queue.order, self._queue.erasing(steps, time.monotonic(), patience)
        with self._changed:
            number, steps = order.begin(is_erasure=True), self._queue.unless_erasure_fails(steps)
            try:
                self._appending.add(thread)
                order.at_turn(number, self._changed.notify_all)
                self._changed.wait_for(lambda: order.is_turn(number))
                return cast(T, self.advance(steps, self._carry_out_unlocked))
            finally:
                self._appending.discard(thread)
                order.end(number)
                self._changed.notify_all()
                self.close_if_due()

    def _wait_or_send(self, append: Pending) -> None:
        left = self._queue.seconds_left(append)
        if left <= 0:
            self._queue.give_up(append)
        elif self._is_sending or self._queue.held():
            self._changed.wait(left)
        else:
            try:
                self._is_sending = True
                self.advance(self._queue.attempt(time.monotonic() + left), self._carry_out_unlocked)
            finally:
                self._is_sending = False
                self._changed.notify_all()

    def _carry_out_unlocked(self, step: Send | Spawn | Pause) -> Any:
        try:
            self._changed.release()
            return self._carry_out(step)
        finally:
            self._changed.acquire()

    def _send(self, request: httpx.Request) -> httpx.Response:
        self._requests.add(request)
        try:
            response = self.http.handle_request(request)
            try:
                _settings.send_at_once(response)
                response.read()
            finally:
                response.close()
            return response
        finally:
            self._requests.discard(request)
            self.close_if_due()

    def close_if_due(self) -> None:
        """The last request closes the connections of a closed client. So a close needs no lock, and suits a signal handler."""
        if self._nodes.is_closed and not self._requests and not self._appending:
            self.http.close()


def _finished(result: T) -> T:
    if inspect.iscoroutine(result):  # or the entry would count as handled
        result.close()
        raise WrongFunctionError("An async function needs AsyncLog")
    return result
