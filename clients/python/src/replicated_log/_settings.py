"""What both clients make of their arguments."""

import os
import socket
import ssl
from contextlib import suppress
from typing import Any

import httpx

# The connections that reads share.
READ_CONNECTIONS = 6


def from_env(urls: str = "") -> dict[str, Any]:
    """The variables of the program `replicated-log`. An empty one counts as absent."""
    names = {"urls": "URL", "ca_file": "CACERT", "token_file": "TOKEN_FILE", "token": "TOKEN"}
    found = {argument: os.environ.get(f"REPLICATEDLOG_{name}") for argument, name in names.items()}
    given = {"urls": urls} if urls else {}
    return {"urls": "http://localhost:8080"} | {argument: value for argument, value in found.items() if value} | given


def transport(ca_file: str | os.PathLike[str] | None) -> dict[str, Any]:
    try:
        context = ssl.create_default_context(cafile=ca_file)
    except OSError as error:
        raise ValueError(f"{ca_file} is no readable PEM file with certificates: {error}") from None
    # As for curl and the jar, the file may have an intermediate authority, or one that does not state the uses of its key.
    context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
    if ca_file is not None:
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    # Reads and appends limit themselves. Each subscriber holds a connection, so with a limit here, they would starve other calls.
    # A node closes an idle connection after 75 s.
    return {"verify": context, "limits": httpx.Limits(max_connections=None, max_keepalive_connections=100, keepalive_expiry=60)}


def send_at_once(response: httpx.Response) -> None:
    """An older httpx, such as 0.23, lets the body of each further request on this connection wait 40 ms behind its headers."""
    with suppress(OSError):  # the connection has ended
        response.extensions["network_stream"].get_extra_info("socket").setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
