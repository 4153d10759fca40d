"""Imports a copy of the project into jdtls, the Java language server of VS Code, and fails if that reports an error."""

import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import IO, Any

LIMIT_SECONDS = 1200
ERROR = 1
# An error in this file shows that the server has really compiled the last module.
PLANTED = "system-tests/src/test/java/Planted.java"

Message = dict[str, Any]


class Connection:
    """Speaks the Language Server Protocol, and keeps the current errors of each file."""

    def __init__(self, requests: IO[bytes], responses: IO[bytes]) -> None:
        self.requests = requests
        self.responses = responses
        self.errors: dict[str, list[str]] = {}

    def send(self, **message: Any) -> None:
        body = json.dumps({"jsonrpc": "2.0", **message}).encode()
        self.requests.write(b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
        self.requests.flush()

    def receive(self) -> Message:
        length = 0
        while header := self.responses.readline().strip():
            if header.startswith(b"Content-Length:"):
                length = int(header.split(b":")[1])
        if not length:
            sys.exit("The language server has ended")
        message: Message = json.loads(self.responses.read(length))
        return message

    def wait(self, is_done: Callable[[Message], bool]) -> None:
        while True:
            message = self.receive()
            if message.get("method") == "textDocument/publishDiagnostics":
                found = [one for one in message["params"]["diagnostics"] if one["severity"] == ERROR]
                file = message["params"]["uri"]
                self.errors[file] = [f"{one['range']['start']['line'] + 1}: {one['message']}" for one in found]
            elif "method" in message and "id" in message:
                self.send(id=message["id"], result=None)
            if is_done(message):
                return

    def call(self, method: str, params: Any) -> None:
        self.send(id=method, method=method, params=params)
        self.wait(lambda message: message.get("id") == method)


def errors_in(project: Path, installation: Path) -> list[str]:
    command = [str(installation / "bin/jdtls"), "--jvm-arg=-XX:TieredStopAtLevel=1", "-data", str(project.parent / "data")]
    environment = {**os.environ, "CONDA_PREFIX": str(installation)}
    settings = json.loads((project / ".vscode/settings.json").read_text())
    server = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=environment, start_new_session=True)
    assert server.stdin and server.stdout
    connection = Connection(server.stdin, server.stdout)
    try:
        options = {"settings": settings}
        connection.call("initialize", {"rootUri": project.as_uri(), "capabilities": {}, "initializationOptions": options})
        connection.send(method="initialized", params={})
        connection.wait(lambda one: one.get("method") == "language/status" and one["params"]["type"] == "ServiceReady")
        connection.call("java/buildWorkspace", False)
        while not any(PLANTED in uri and errors for uri, errors in connection.errors.items()):
            connection.wait(lambda _: True)  # the import continues after the server has said that it is ready
        connection.call("java/buildWorkspace", False)
    except TimeoutError:
        connection.errors["import"] = [f" no result after {LIMIT_SECONDS} s"]
    finally:
        os.killpg(server.pid, signal.SIGKILL)
        server.wait()
    return [f"{uri.split(str(project))[-1]}:{error}" for uri, errors in connection.errors.items() for error in errors]


def time_out(*_: object) -> None:
    raise TimeoutError


def main(installation: Path) -> None:
    signal.signal(signal.SIGALRM, time_out)
    signal.alarm(LIMIT_SECONDS)
    with tempfile.TemporaryDirectory() as folder:
        project = Path(folder, "project")
        shutil.copytree(Path(__file__).parent.parent, project, ignore=shutil.ignore_patterns("target", "node_modules", ".git"))
        (project / PLANTED).write_text("class Planted { Missing field; }")
        errors = errors_in(project, installation)
    others = [error for error in errors if PLANTED not in error]
    print(*others, f"language server: {len(others)} errors", sep="\n")
    sys.exit(bool(others))


if __name__ == "__main__":
    main(Path(sys.argv[1]))
