"""The short names of the fixtures. `pytest -p no:replicated_log` turns only these off."""

from collections.abc import Iterator

import pytest

from ._log import Log
from .testing import TestLog

pytest_plugins = ["replicated_log.fixtures"]


@pytest.fixture(scope="session")
def log_node(replicated_log_node: TestLog) -> TestLog:
    """One node for all tests."""
    return replicated_log_node


@pytest.fixture
def log(log_node: TestLog) -> Iterator[Log]:
    """A client of an empty log. During the test, each client of `from_env` uses that log."""
    with log_node.test() as client:
        yield client
