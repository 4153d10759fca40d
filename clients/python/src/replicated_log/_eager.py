"""Async methods that begin at their call. The body of an `async def` begins only when its task first runs."""

import asyncio
import functools
import inspect
import sys
from collections.abc import Callable, Coroutine
from typing import Any, NoReturn, ParamSpec, TypeAlias

from ._steps import T

P = ParamSpec("P")
Later: TypeAlias = Coroutine[Any, Any, T]


def eager(function: Callable[P, Later[T]]) -> Callable[P, Later[T]]:
    """Makes a function that returns a coroutine look like an `async def`: errors come at the `await`, and mocks are async."""

    @functools.wraps(function)
    def call(*arguments: P.args, **named: P.kwargs) -> Later[T]:
        try:
            return function(*arguments, **named)
        except Exception as error:
            return _raise(error)

    if sys.version_info >= (3, 12):
        inspect.markcoroutinefunction(call)
    elif sys.version_info >= (3, 11):  # there, this flag only answers `inspect`
        call.__code__ = call.__code__.replace(co_flags=call.__code__.co_flags | inspect.CO_COROUTINE)
    else:
        vars(call)["_is_coroutine"] = vars(asyncio.coroutines)["_is_coroutine"]
    return call


async def _raise(error: Exception) -> NoReturn:
    raise error
