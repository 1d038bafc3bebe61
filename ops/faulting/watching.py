"""Reads a cluster's state from one 'ashlar console'. A command for each poll would start a JVM,
which takes CPU time from the cluster, and adds seconds to the time that is measured."""

import contextlib
import http.client
import json
import pathlib
import re
import subprocess
from collections.abc import Callable, Iterator
from typing import Any

from cluster import OPS, Failed, until

TIMEOUT_SECONDS = 120


@contextlib.contextmanager
def watching(metadata: str, log: pathlib.Path) -> Iterator[Callable[[], Any]]:
    """Yields a function that returns the latest reports of 'status' and 'server list'."""
    def address() -> list[str]:
        if console.poll() is not None:
            raise Failed(f"the console has ended: {log.read_text()}")
        return re.findall(r"console on http://([^/]+)/", log.read_text())

    def reports() -> Any:
        connection = http.client.HTTPConnection(address()[0], timeout=TIMEOUT_SECONDS)
        with contextlib.closing(connection):
            connection.request("GET", "/state.json")
            return json.load(connection.getresponse()).get("cluster")

    command = [str(OPS / "bin/ashlar"), "--metadata", metadata, "console", "--listen=127.0.0.1:0"]
    with log.open("w") as out, subprocess.Popen(command, stdout=out, stderr=out) as console:
        try:
            until("the console shows the cluster", lambda: address() and reports(), TIMEOUT_SECONDS)
            yield reports
        finally:
            console.kill()
