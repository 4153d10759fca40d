"""The fixtures for pytest, with names that no other plugin has. pytest finds them once this package is installed."""

from collections.abc import Iterator

import pytest

from ._log import Log
from .testing import TestLog


@pytest.fixture(scope="session")
def replicated_log_node() -> Iterator[TestLog]:
    """One node for all tests."""
    with TestLog() as node:
        yield node


@pytest.fixture
def replicated_log_client(replicated_log_node: TestLog) -> Iterator[Log]:
    """A client of an empty log. During the test, each client of `from_env` uses that log."""
    with replicated_log_node.test() as client:
        yield client
