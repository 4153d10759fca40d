"""The fixture `log`. pytest finds it once this package is installed."""

from collections.abc import Iterator

import pytest

from ._log import Log
from .testing import TestLog


@pytest.fixture(scope="session")
def log_node() -> Iterator[TestLog]:
    """One node for all tests."""
    with TestLog() as node:
        yield node


@pytest.fixture
def log(log_node: TestLog, monkeypatch: pytest.MonkeyPatch) -> Iterator[Log]:
    """A client of an empty log. During the test, REPLICATEDLOG_URL names that log, so `Log.from_env()` finds it."""
    log_node.empty()
    monkeypatch.setenv("REPLICATEDLOG_URL", log_node.url)
    with log_node.client() as client:
        yield client
