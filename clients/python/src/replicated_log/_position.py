"""The format of a consumer's position. docs/internals/positions.md describes it, and clients/positions.txt
has valid and invalid ones."""

import json
import re
from typing import Any

from ._calls import path_of

MAX_NUMBER = 10**18 - 1
MAX_LEASE_MS = 3_600_000
HOLD = "a command is changing it; if that command has failed, repeat it"


def parse(offset: int, message: str) -> dict[str, Any]:
    """Returns the members of the entry at this offset. Raises ValueError if the entry is no position."""
    try:
        found = json.loads(message)
    except (ValueError, RecursionError):
        found = None
    if not isinstance(found, dict):
        raise ValueError("not a JSON object")
    if "hold" in found:
        raise ValueError(HOLD)
    _require_numbers(found, MAX_NUMBER, "generation")
    _require_numbers(found, offset, "retried")
    if found.get("deleted") is True:
        return {"deleted": True, "generation": found.get("generation", 0), "retried": found.get("retried", 0)}
    found.pop("deleted", None)
    try:
        path_of(found["streams"] if isinstance(found.get("streams"), str) else "")
    except ValueError:
        raise ValueError('"streams" must be the name of a stream, or a prefix and *') from None
    if "next" not in found:
        raise ValueError('"next" is missing')
    _require_numbers(found, offset, "next", "failed", "retryUntil", "lostBelow")
    _require_numbers(found, 2**31 - 1, "attempts")
    owner = found.get("owner")
    if owner is not None and not (isinstance(owner, str) and re.fullmatch(r"[!-~]{0,300}", owner)):
        raise ValueError('"owner" must have at most 300 ASCII characters, without spaces')
    if owner:
        _require_numbers(found, MAX_LEASE_MS, "leaseMs")
        _require_numbers(found, MAX_NUMBER, "serial")
    lists = {name: _offsets(found.get(name), offset) for name in ("aside", "closed", "retryOnly")}
    return pruned({**found, **lists, "inARow": found["inARow"] if _is_number(found.get("inARow"), offset) else 0})


def pruned(position: dict[str, Any]) -> dict[str, Any]:
    """Drops what the position has passed from its lists, and the members that say nothing."""
    retried = position.get("retried", 0)
    closed = [record for record in position.get("closed", []) if record >= retried]
    lists = {
        "aside": [entry for entry in position.get("aside", []) if entry >= position["next"]],
        "closed": closed,
        "retryOnly": [record for record in position.get("retryOnly", []) if record >= retried and record not in closed],
    }
    return {name: value for name, value in {**position, **lists}.items() if value or name in ("next", "generation")}


def is_retrying(position: dict[str, Any]) -> bool:
    return bool(position.get("retryUntil") or position.get("retryOnly"))


def records_done(position: dict[str, Any], end: int) -> dict[str, Any]:
    """The members that change once the records which a retry asks for are done below an offset."""
    chosen = position.get("retryOnly", [])
    return {
        "retried": max(position.get("retried", 0), min(end, position.get("retryUntil", 0))),
        "closed": sorted([*position.get("closed", []), *(record for record in chosen if record < end)]),
        "retryOnly": [record for record in chosen if record >= end],
    }


def _is_number(value: object, most: int) -> bool:
    return type(value) is int and 0 <= value <= most


def _require_numbers(found: dict[str, Any], most: int, *names: str) -> None:
    for name in names:
        if not _is_number(found.get(name, 0), most):
            raise ValueError(f'"{name}" must be a whole number from 0' + ("" if most == MAX_NUMBER else f" to {most}"))


def _offsets(values: object, end: int) -> list[int]:
    """Anything else in a list is ignored, which at worst repeats an entry."""
    return sorted({one for one in values if _is_number(one, end - 1)}) if isinstance(values, list) else []
