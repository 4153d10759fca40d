"""The client agrees with clients/positions.txt."""

from pathlib import Path

import pytest

from replicated_log._position import parse

TEXT = (Path(__file__).parents[2] / "positions.txt").read_text(encoding="utf-8")
LINES = [line.split(" ", 1) for line in TEXT.splitlines() if line and not line.startswith("#")]


@pytest.mark.parametrize(("verdict", "message"), LINES)
def test_verdict(verdict, message):
    if verdict.startswith("invalid:"):
        with pytest.raises(ValueError, match=verdict.removeprefix("invalid:")):
            parse(9, message)
        return
    position = parse(9, message)
    lists = "/".join(",".join(map(str, position.get(name, []))) for name in ("aside", "closed", "retryOnly"))
    assert ("deleted" if position.get("deleted") else f"valid:{lists}") == ("valid://" if verdict == "valid" else verdict)
