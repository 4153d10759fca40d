import pytest

from replicated_log import LogError
from replicated_log.testing import TestLog


def test_fixture_suggests_only_the_remedy_that_works(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("REPLICATEDLOG_TEST_URL", raising=False)
    monkeypatch.setattr("platform.system", lambda: "Windows")
    with pytest.raises(LogError, match="in a container or in WSL, and set REPLICATEDLOG_TEST_URL"):
        TestLog()
