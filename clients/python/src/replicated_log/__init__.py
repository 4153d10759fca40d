"""The client of Replicated Log: `Log` blocks, and `AsyncLog` is for asyncio."""

from ._async_log import AsyncLog
from ._log import Log
from ._types import (
    Appended,
    ConflictError,
    Delivery,
    Entry,
    ErasedError,
    HandlerUnavailableError,
    LogError,
    LogReplacedError,
    OutcomeUnknownError,
    RefusedError,
    TrimmedError,
    UnavailableError,
)

__all__ = [
    "Appended",
    "AsyncLog",
    "ConflictError",
    "Delivery",
    "Entry",
    "ErasedError",
    "HandlerUnavailableError",
    "Log",
    "LogError",
    "LogReplacedError",
    "OutcomeUnknownError",
    "RefusedError",
    "TrimmedError",
    "UnavailableError",
]
