"""Turns the values of an application into messages."""

import dataclasses
import json
from collections.abc import Callable, Iterable, Mapping
from datetime import date, time
from decimal import Decimal
from enum import Enum
from typing import Any, TypeAlias
from uuid import UUID

ToJson: TypeAlias = Callable[[Any], object]


def _plain(value: Any, to_json: ToJson | None) -> object:
    if isinstance(value, (date, time)):
        return value.isoformat()
    if isinstance(value, Decimal):  # as a number, it would come back as a float
        if not value.is_finite():
            raise ValueError(f"The Decimal {value} is no number")
        return format(value, "f")
    if isinstance(value, UUID):
        return str(value)
    if isinstance(value, Enum):
        return value.value
    if hasattr(value, "model_dump"):
        return value.model_dump(mode="json")
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    if to_json is None:
        raise TypeError(f"A value of the type {type(value).__name__} is not JSON serializable; give the client `to_json`")
    return to_json(value)


def text_of(value: object, to_json: ToJson | None = None) -> str:
    """A text stays as it is. In JSON, half of a surrogate pair becomes its escape."""
    if isinstance(value, str):
        return value
    text = json.dumps(value, ensure_ascii=False, allow_nan=False, separators=(",", ":"), default=lambda v: _plain(v, to_json))
    return text if text.isascii() else text.encode(errors="backslashreplace").decode()


def messages_of(values: Iterable[object], to_json: ToJson | None) -> list[str]:
    """A named tuple or a model can be iterated, but is one value."""
    is_one = any(hasattr(type(values), name) for name in ("_fields", "model_dump", "__fields__"))
    if is_one or isinstance(values, (str, bytes, Mapping)) or not isinstance(values, Iterable):
        raise TypeError(f"Expected a list of values, not one {type(values).__name__}")
    messages = [text_of(value, to_json) for value in values]
    for message in messages:
        try:
            message.encode()
        except UnicodeEncodeError as error:
            raise ValueError(f"A text has half of a surrogate pair, as of a cut emoji, at index {error.start}") from None
    return messages
