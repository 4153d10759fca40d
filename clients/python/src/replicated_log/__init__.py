"""The client of Replicated Log: `Log` blocks, and `AsyncLog` is for asyncio."""

from ._async_log import AsyncLog
from ._log import Log
from ._types import (
    Appended,
    ConflictError,
    Delivery,
    Entry,
    Erased,
    ErasedError,
    HandlerUnavailableError,
    LogError,
    LogReplacedError,
    OutcomeUnknownError,
    RefusedError,
    StreamInfo,
    TrimmedError,
    UnavailableError,
)

__all__ = [
    "Appended",
    "AsyncLog",
    "ConflictError",
    "Delivery",
    "Entry",
    "Erased",
    "ErasedError",
    "HandlerUnavailableError",
    "Log",
    "LogError",
    "LogReplacedError",
    "OutcomeUnknownError",
    "RefusedError",
    "StreamInfo",
    "TrimmedError",
    "UnavailableError",
]
