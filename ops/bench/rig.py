"""Shared code of the NBD benchmarks: runs a local cluster and fio."""

import contextlib
import json
import os
import pathlib
import subprocess
import sys
import time
import urllib.request
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any

OPS = pathlib.Path(__file__).resolve().parents[1]
TICKS = os.sysconf("SC_CLK_TCK")
IDLE_CLIENT = ("import nbd, sys; h = nbd.NBD(); h.connect_uri(sys.argv[1]); "
               "print(flush=True); sys.stdin.read()")


def output_of(*command: object) -> str:
    words = [str(word) for word in command]
    done = subprocess.run(words, stdout=subprocess.PIPE, text=True)
    if done.returncode:
        sys.exit(f"bench: '{' '.join(words)}' ended with {done.returncode}")
    return done.stdout


def timed(run: Callable[..., object], *words: object) -> float:
    began = time.monotonic()
    run(*words)
    return time.monotonic() - began


def wait(done: Callable[[], object], pause: float = 0.5) -> None:
    deadline = time.monotonic() + 600
    while not done():
        if time.monotonic() > deadline:
            raise TimeoutError("no result within 10 minutes")
        time.sleep(pause)


def stat_of(pid: int) -> list[str]:
    """Returns the fields of /proc/PID/stat that follow the process name."""
    stat = pathlib.Path(f"/proc/{pid}/stat").read_text()
    return stat[stat.rindex(")") + 2:].split()


def cpu_seconds(pids: Iterable[int]) -> float:
    total = 0
    for pid in pids:
        fields = stat_of(pid)
        total += int(fields[11]) + int(fields[12])
    return total / TICKS


def host_ticks() -> tuple[int, int]:
    """Returns the host's stolen CPU ticks and its total ticks."""
    fields = pathlib.Path("/proc/stat").read_text().split()
    ticks = [int(field) for field in fields[1:9]]
    return ticks[-1], sum(ticks)


def resident_mib(pids: Iterable[int]) -> int:
    pages = sum(int(pathlib.Path(f"/proc/{pid}/statm").read_text().split()[1])
                for pid in pids)
    return pages * os.sysconf("SC_PAGE_SIZE") >> 20


def nbd(uri: str) -> list[str]:
    return ["--ioengine=nbd", "--thread", f"--uri={uri}"]


def fio(*options: str, prefix: Sequence[str] = ()) -> dict[str, float]:
    """Runs fio. Counts cover reads and writes; latencies are for the more frequent of the two."""
    text = output_of(*prefix, "fio", "--name=load", *options, "--randrepeat=0",
                     "--norandommap", "--refill_buffers",
                     "--output-format=json")
    # With --output-format=json fio still prints a line before the JSON.
    job = json.loads(text[text.index("{"):])["jobs"][0]
    both = [job["read"], job["write"]]
    nanos = max(both, key=lambda side: int(side["total_ios"]))["clat_ns"]
    return {"ios": sum(side["total_ios"] for side in both),
            "iops": sum(side["iops"] for side in both),
            "p50us": nanos["percentile"]["50.000000"] / 1000,
            "p99us": nanos["percentile"]["99.000000"] / 1000,
            "maxus": nanos["max"] / 1000}


class Cluster(contextlib.ExitStack):
    """A context manager that runs six processes of the build in the directory `ops`.

    `prefix` goes before the command of a program that uses libnbd, and gives it the certificates.
    """

    def __init__(self, directory: pathlib.Path, *options: str,
                 ops: pathlib.Path = OPS) -> None:
        super().__init__()
        self.directory, self.ops = directory, ops
        self.control("start", *options)
        self.callback(self.control, "stop")
        self.env = json.loads(self.control("env"))
        self.prefix: list[str] = []
        if "tls" in self.env:
            # libnbd looks in ~/.pki/libnbd, but only if the program does not run as root.
            (directory / ".pki").mkdir()
            (directory / ".pki/libnbd").symlink_to(self.env["tls"])
            self.prefix = ["env", f"HOME={directory}", "unshare", "--map-user=1"]

    def control(self, *words: str) -> str:
        return output_of(self.ops / "local-cluster", *words,
                         "--dir", self.directory)

    def command(self, *words: object) -> list[str]:
        return [str(word) for word in (
            self.ops / "bin/ashlar", "--metadata", self.env["metadata"],
            *(["--tls", self.env["tls"]] if self.prefix else []), *words)]

    def ashlar(self, *words: object) -> Any:
        return json.loads(output_of(*self.command("-o", "json", *words)))

    def daemon(self, name: str, *options: object) -> None:
        """Runs a further process until the cluster stops."""
        ready = self.directory / f"{name}.ready"
        self.callback(subprocess.Popen(self.command(name, "--ready-file", ready, *options),
                                       stderr=subprocess.DEVNULL).kill)
        wait(ready.exists)

    def uri(self, volume: str, server: str = "server-1") -> str:
        address = self.env["nbd"][server].partition("://")[2]
        return f"{'nbds' if self.prefix else 'nbd'}://{address}/{volume}"

    def create(self, volume: str, size: int, *options: str) -> None:
        """Creates a volume and keeps it attached, so that server-1 stays its coordinator."""
        self.ashlar("volume", "create", volume, "--size", size, *options)
        self.enter_context(attached(self.uri(volume), self.prefix))


class ClusterWithApi(Cluster):
    """A cluster with an instance of the management API, which listens without TLS."""

    def __init__(self, directory: pathlib.Path, *options: str, ops: pathlib.Path = OPS) -> None:
        super().__init__(directory, *options, ops=ops)
        self.port = int(self.env["metadata"].rpartition(":")[2]) + 280
        self.daemon("api", "--listen", f"127.0.0.1:{self.port}")
        self.token = self.ashlar("token", "create", "bench", "--role", "admin")["secret"]

    def api(self, method: str, path: str, **body: object) -> Any:
        request = urllib.request.Request(
            f"http://127.0.0.1:{self.port}/v1/{path}", json.dumps(body).encode() if body else None,
            {"Authorization": f"Bearer {self.token}", "Content-Type": "application/json"},
            method=method)
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as reply:
            return json.loads(reply.read() or "null")


@contextlib.contextmanager
def attached(uri: str, prefix: Sequence[str] = ()) -> Iterator[None]:
    with subprocess.Popen([*prefix, "/usr/bin/python3", "-c", IDLE_CLIENT, uri],
                          stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE) as client:
        if not (client.stdout and client.stdout.readline()):
            sys.exit(f"bench: {uri} cannot be attached")
        yield
