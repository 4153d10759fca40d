"""The rules are generators that yield these steps. `Log` and `AsyncLog` carry each step out, and send its result back."""

from collections.abc import Callable, Generator
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, TypeAlias, TypeVar

import httpx

if TYPE_CHECKING:
    from ._appends import Pending


@dataclass(slots=True)
class Send:
    """Results in an `httpx.Response`, or raises."""

    request: httpx.Request


@dataclass(slots=True)
class Spawn:
    """Starts other steps, which run side by side. Nobody waits for them, and the program may end before them."""

    each: "list[Steps[None]]"


@dataclass(slots=True)
class Pause:
    seconds: float


@dataclass(slots=True)
class Turn:
    """Waits for one of the connections that reads share. Results in a function that ends the turn; in None after `seconds`."""

    seconds: float


@dataclass(slots=True)
class Enqueue:
    """Puts an append into the client's queue. Results in `Appended`, or raises."""

    append: "Pending"


@dataclass(slots=True)
class Emit:
    """Gives entries, or other results, to the caller's loop."""

    items: list[Any]


@dataclass(slots=True)
class Call:
    """Calls a function of the application, and results in its value. While that runs, `meanwhile` runs every `seconds`."""

    function: Callable[[Any], Any]
    argument: Any
    meanwhile: "Callable[[], Steps[None]] | None" = None
    seconds: float = 0


class Stopped(Exception):
    """The caller has asked for the end of the call."""


T = TypeVar("T")
Step: TypeAlias = Send | Spawn | Pause | Turn | Enqueue | Emit | Call
Steps: TypeAlias = Generator[Step, Any, T]


class WrongFunctionError(TypeError):
    """A call of the caller's function has not run its body. No further attempt would."""
