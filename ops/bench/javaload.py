"""Runs fio's workloads with the Java load generator, which speaks both NVMe/TCP and NBD."""

import contextlib
import json
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

from rig import OPS, Cluster, attached, fio, nbd, output_of

HOST = "nqn.2026-12.io.ashlar:bench"
UNITS = {"k": 1 << 10, "M": 1 << 20}


def job_of(*options: str) -> dict[str, Any]:
    """Translates the options of a time-based fio job."""
    given = dict(option.removeprefix("--").partition("=")[::2] for option in options)
    pattern, size, runtime = given.pop("rw"), given.pop("bs"), given.pop("runtime")
    job = {"random": pattern.startswith("rand"),
           "readPercent": int(given.pop("rwmixread", 100 if pattern.endswith("read") else 0)),
           "requestBytes": int(size[:-1]) * UNITS[size[-1]],
           "depth": int(given.pop("iodepth")),
           "writesPerFlush": int(given.pop("fsync", 0)),
           "bytes": int(given.pop("size")),
           "millis": int(runtime[:-2]) if runtime.endswith("ms") else 1000 * int(runtime)}
    if set(given) != {"time_based"}:
        sys.exit(f"bench: the Java load generator lacks some of the options {sorted(given)}")
    return job


class Client:
    """One protocol through one server."""

    def __init__(self, process: "subprocess.Popen[str]", uri: str, **target: str) -> None:
        self._process, self._uri, self._target = process, uri, target

    def __call__(self, *options: str) -> dict[str, float]:
        """Takes fio's options, and returns what rig.fio returns."""
        if "--time_based" not in options:  # fills the volume, or reads it into the page cache
            return fio(*nbd(self._uri), *options)
        assert self._process.stdin and self._process.stdout
        print(json.dumps(job_of(*options) | self._target), file=self._process.stdin, flush=True)
        result: dict[str, float] = json.loads(
            self._process.stdout.readline() or sys.exit("bench: the Java load generator failed"))
        return result


@contextlib.contextmanager
def clients(cluster: Cluster, size: int, *options: str) -> Iterator[dict[str, Client]]:
    """Creates a volume that server-1 coordinates, and returns its clients by name."""
    if not (OPS / "target/test-classes/io/ashlar/ops/load").is_dir():
        sys.exit("bench: the tests are not built; run 'mvn -Pquick -DskipTests package'")
    cluster.ashlar("volume", "create", "shared", "--size", size, *options)
    publish = ["volume", "publish", "shared", "--shared"]
    subsystem = cluster.ashlar(*publish, "--host", HOST)["subsystem"]
    export = cluster.ashlar(*publish, "--node", "bench")["export"]
    uri = cluster.uri(export)
    classes = [OPS / "target/test-classes", OPS / "target/classes",
               (OPS / "target/class-path").read_text().strip()]
    command = [output_of(OPS / "bin/find-java").strip() + "/bin/java", "-Xmx256m",
               "-XX:+UseSerialGC", "--enable-native-access=ALL-UNNAMED",
               "-Dio.netty.leakDetection.level=disabled", "-cp", ":".join(map(str, classes)),
               "io.ashlar.ops.load.LoadProcess", HOST]
    with attached(uri), subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                         text=True) as process:
        found = {}
        for server, suffix in [("server-1", ""), ("server-2", "-forwarded")]:
            found["java-nbd" + suffix] = Client(
                process, uri, address=cluster.env["nbd"][server].partition("//")[2], export=export)
            found["java-nvme" + suffix] = Client(
                process, uri, address=cluster.env["nvme"][server], subsystem=subsystem)
        yield found
