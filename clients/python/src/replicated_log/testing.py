"""A real log for tests. The fixture `log` of pytest uses it; other frameworks can, too."""

import os
import platform
import shutil
import subprocess
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from unittest.mock import patch

from . import _settings
from ._log import Log
from ._nodes import FIXTURE_URL
from ._types import LogError


class TestLog:
    """Starts `replicated-log dev`, or uses the nodes in REPLICATEDLOG_TEST_URL. REPLICATEDLOG_JAR names the program's jar."""

    __test__ = False  # for pytest

    def __init__(self) -> None:
        self._process: subprocess.Popen[str] | None = None
        self.url = os.environ.get("REPLICATEDLOG_TEST_URL") or self._start()

    def _start(self) -> str:
        if platform.system() == "Windows":
            raise LogError(
                "A node cannot run on Windows; run replicated-log dev in a container or in WSL, and set REPLICATEDLOG_TEST_URL"
            )
        jar = os.environ.get("REPLICATEDLOG_JAR")
        program = ["java", "-jar", jar] if jar else ["replicated-log"]
        if shutil.which(program[0]) is None:
            raise LogError(f"{program[0]} is not installed; install it, or set REPLICATEDLOG_JAR or REPLICATEDLOG_TEST_URL")
        # The node ends with its standard input, so also if the tests are killed.
        command = [*program, "dev", "--port", "0", "--until-eof"]
        self._process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, errors="replace")
        lines = self._process.stdout or iter(())
        url = next((line.strip() for line in lines if line.startswith("http://")), "")  # Java may print lines of its own
        if not url:
            self._process.communicate()
            raise LogError(f"{' '.join(command)} has ended with status {self._process.returncode}; see its standard error")
        self._reader = threading.Thread(target=lambda: all(lines), daemon=True)  # or a full pipe would stop the node
        self._reader.start()
        return url

    @contextmanager
    def test(self) -> Iterator[Log]:
        """Gives one test an empty log. Meanwhile, each client of `from_env` uses that log, also one that was made before."""
        self.empty()
        with patch.dict(os.environ, {"REPLICATEDLOG_URL": self.url, FIXTURE_URL: self.url}), self.client() as client:
            yield client

    def client(self) -> Log:
        return Log(**_settings.from_env(self.url))

    def empty(self) -> None:
        """Starts a new, empty log. Only a primary with the testing API does that."""
        for url in self.url.split(","):
            with Log(**_settings.from_env(url)) as log:
                if log._here().run(log._calls.nodes.clean(log._calls.deadline())):
                    return
        raise LogError(f"None of {self.url} is the primary, which alone can empty the log")

    def close(self) -> None:
        if self._process is not None:
            self._process.terminate()  # a forked child may keep the node's standard input open
            with self._process:
                self._reader.join()

    def __enter__(self) -> "TestLog":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
