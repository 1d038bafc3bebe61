"""Instances of 'ashlar api' that serve HTTPS in front of a test cluster."""

import contextlib
import json
import pathlib
import re
import ssl
import subprocess
import tempfile
import urllib.request
from collections.abc import Iterator
from typing import Any

from cluster import OPS, Cluster, run, until

START_SECONDS = 120


def self_signed(file: pathlib.Path, address: str) -> pathlib.Path:
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
        "-subj", f"/CN={file.stem}", "-addext", f"subjectAltName=IP:{address}",
        "-keyout", file.with_suffix(".key"), "-out", file)
    return file


class Instances:
    """Two instances, and a token with a prefix. Tests may kill the first instance."""

    def __init__(self, cluster: Cluster, scratch: pathlib.Path, address: str, prefix: str) -> None:
        self._cluster, self._address, self.scratch, self.prefix = cluster, address, scratch, prefix
        self.certificate = self_signed(scratch / "api.pem", address)
        self.processes: list[subprocess.Popen[bytes]] = []
        self.urls: list[str] = []
        self.token = self.new_token("token")
        self.token_file = scratch / "token"
        self.token_file.write_text(self.token, encoding="ascii")

    def new_token(self, name: str, *options: str) -> str:
        return str(self._cluster.ashlar("token", "create", self.prefix + name, "--role", "volumes",
                                        "--prefix", self.prefix, *options)).strip()

    def start(self, log: pathlib.Path) -> None:
        with log.open("wb") as output:
            self.processes.append(subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", OPS / "bin" / "ashlar",
                 "--metadata", self._cluster.env["metadata"], "api",
                 "--listen", f"{self._address}:0", "--https-certificate", self.certificate,
                 "--https-key", self.certificate.with_suffix(".key")],
                stdout=output, stderr=output))
        self.urls += until(
            f"the API serves; see {log}",
            lambda: re.findall(r"API on (\S+) serves", log.read_text(encoding="utf-8")),
            START_SECONDS)

    def request(self, method: str, path: str, body: object = None) -> Any:
        request = urllib.request.Request(
            f"{self.urls[-1]}/v1{path}", json.dumps(body).encode() if body else None,
            {"Authorization": f"Bearer {self.token}", "Content-Type": "application/json"},
            method=method)
        tls = ssl.create_default_context(cafile=self.certificate)
        opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=tls))
        with opener.open(request, timeout=START_SECONDS) as response:
            return json.loads(response.read() or "null")

    def inventory(self) -> list[str]:
        """Lists the volumes and snapshots without the prefix, with a * for each publication."""
        def entry(volume: str, snapshot: str = "") -> str:
            query = snapshot and f"?snapshot={snapshot}"
            hosts = self.request("GET", f"/volumes/{volume}/publications{query}")["items"]
            name = volume.removeprefix(self.prefix)
            return name + (snapshot and f"@{snapshot}") + "*" * len(hosts)
        volumes, snapshots = (self.request("GET", path)["items"]
                              for path in ("/volumes", "/snapshots"))
        return sorted([entry(each["name"]) for each in volumes]
                      + [entry(each["volume"], each["name"]) for each in snapshots])


@contextlib.contextmanager
def serve(cluster: Cluster, logs: pathlib.Path, address: str, prefix: str) -> Iterator[Instances]:
    with tempfile.TemporaryDirectory(prefix="ashlar-api-") as scratch:
        instances = Instances(cluster, pathlib.Path(scratch), address, prefix)
        try:
            for number in (1, 2):
                instances.start(logs / f"api-{number}.log")
            yield instances
        finally:
            for process in instances.processes:
                process.kill()
                process.wait()
