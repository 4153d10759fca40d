"""Prints what a wheel exports, one fact a line: exports.py WHEEL. system-tests/released/README.md describes the lists."""

import dataclasses
import dis
import importlib
import importlib.metadata
import inspect
import pkgutil
import sys
from collections.abc import Iterator
from typing import Any

PROTOCOLS = {"__init__", "__enter__", "__exit__", "__aenter__", "__aexit__"}


def function(name: str, value: Any) -> Iterator[str]:
    yield name
    is_awaited = inspect.iscoroutinefunction(value)
    yield f"{name} is {'awaited' if is_awaited else 'not awaited'}"
    parameters = [one for one in inspect.signature(value).parameters.values() if one.name != "self"]
    for place, parameter in enumerate(parameters, 1):
        if parameter.kind in (parameter.VAR_POSITIONAL, parameter.VAR_KEYWORD):
            continue
        if parameter.kind != parameter.POSITIONAL_ONLY:
            yield f"{name} takes {parameter.name} by name"
        if parameter.kind != parameter.KEYWORD_ONLY:
            yield f"{name} takes {parameter.name} as argument {place}"
        if parameter.default is parameter.empty:
            yield f"{name} requires {parameter.name}"
        else:
            yield f"{name} has the default {parameter.name}={parameter.default!r}"


def members(name: str, value: type) -> Iterator[str]:
    yield from (f"{name} is a {base.__name__}" for base in value.__mro__[1:-1] if not base.__name__.startswith("_"))
    own = [base for base in value.__mro__ if base.__module__.startswith("replicated_log")]
    for member in {member for base in own for member in vars(base) if member in PROTOCOLS or not member.startswith("_")}:
        found = getattr(value, member)
        if member == "__init__" and dataclasses.is_dataclass(value):
            continue  # only the client makes its results, which may get more fields
        yield from function(f"{name}.{member}", found) if callable(found) else [f"{name}.{member} is an attribute"]
    for base in own:
        if inspect.isfunction(constructor := vars(base).get("__init__")):
            stored = (step.argval for step in dis.get_instructions(constructor) if step.opname == "STORE_ATTR")
            yield from (f"{name}.{member} is an attribute" for member in stored if not member.startswith("_"))


def module(name: str) -> Iterator[str]:
    imported = importlib.import_module(name)
    defined = [key for key, value in vars(imported).items() if getattr(value, "__module__", "") == name]
    for key in getattr(imported, "__all__", [key for key in defined if not key.startswith("_")]):
        value = getattr(imported, key)
        # pytest has renamed the mark in its version 8.4.
        fixture = getattr(value, "_pytestfixturefunction", None) or getattr(value, "_fixture_function_marker", None)
        yield f"{name}.{key}"
        if inspect.isclass(value):
            yield from members(f"{name}.{key}", value)
        elif fixture:
            yield f"{name}.{key} is a fixture of the scope {fixture.scope}"
        elif callable(value):
            yield from function(f"{name}.{key}", value)


def exports(wheel: str) -> Iterator[str]:
    sys.path.insert(0, wheel)
    [package] = importlib.metadata.distributions(path=[wheel])
    yield f"package {package.name}"
    yield from (f"entry point {point.group} {point.name} = {point.value}" for point in package.entry_points)
    yield from module("replicated_log")
    for below in pkgutil.iter_modules(sys.modules["replicated_log"].__path__):
        if not below.name.startswith("_"):
            yield from module(f"replicated_log.{below.name}")


print(*sorted(set(exports(sys.argv[1]))), sep="\n")
