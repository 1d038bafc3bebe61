"""The systems that ops/bench/uncached compares, and how fio runs on them."""

import contextlib
import dataclasses
import json
import os
import pathlib
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from typing import Any

from rig import TICKS, Cluster, attached, cpu_seconds, output_of

COPIES = 3
EVICTION_SECONDS = 0.25
START_SECONDS = 60

Options = list[str]  # the lines of a job in fio's job file
Result = dict[str, float]


@dataclasses.dataclass(frozen=True)
class Job:
    """One fio client. `hops` is 0 at the volume's coordinator, and 1 at a server that forwards."""

    pattern: str
    block: int
    depth: int
    options: tuple[str, ...] = ()
    volume: int = 0
    hops: int = 0

    def plus(self, *options: str) -> "Job":
        return dataclasses.replace(self, options=self.options + options)

    def lines(self) -> Options:
        return [f"rw={self.pattern}", f"bs={self.block}", f"iodepth={self.depth}", *self.options]


def nbd(uri: str, size: int, *more: str) -> Options:
    return ["ioengine=nbd", f"uri={uri}", f"size={size}", *more]


@dataclasses.dataclass
class System:
    """The target of a run. `targets` holds fio's options for each volume and number of hops."""

    name: str
    directory: pathlib.Path
    pids: list[int]
    cached_files: list[pathlib.Path]
    targets: dict[tuple[int, int], Options] = dataclasses.field(default_factory=dict)
    prefix: Sequence[str] = ()  # see Cluster

    def fio(self, jobs: Sequence[Job], *common: str, seed: int = 1) -> list[Any]:
        """Runs the jobs together. The same seed gives the same requests on every system."""
        # Without refill_buffers, a mixed job writes what it has read, and zeros take no space.
        lines = ["[global]", "thread", "direct=1", "refill_buffers",
                 "randrepeat=0", f"randseed={seed}", *common]  # randrepeat would override the seed
        for number, one in enumerate(jobs):
            lines += [f"[job-{number}]", *self.targets[one.volume, one.hops], *one.lines()]
        file = self.directory / "job.fio"
        file.write_text("\n".join(lines) + "\n")
        text = output_of(*self.prefix, "fio", "--output-format=json", file)
        return list(json.loads(text[text.index("{"):])["jobs"])

    def for_cached_files(self, action: Callable[[int], None]) -> None:
        for path in self.cached_files:
            with path.open("rb") as file:
                action(file.fileno())

    def evict(self) -> None:
        self.for_cached_files(lambda file: os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED))

    def sync(self) -> None:
        self.for_cached_files(os.fdatasync)

    @contextlib.contextmanager
    def evicting(self) -> Iterator[None]:
        stop = threading.Event()

        def repeat() -> None:
            while not stop.wait(EVICTION_SECONDS):
                self.evict()

        self.sync()  # dirty pages cannot be evicted
        self.evict()
        thread = threading.Thread(target=repeat)
        thread.start()
        try:
            yield
        finally:
            stop.set()
            thread.join()

    def usage(self) -> Result:
        """Returns the CPU seconds and bytes of I/O of all servers, and the disk's reads."""
        lines = [line.split(": ") for pid in self.pids
                 for line in pathlib.Path(f"/proc/{pid}/io").read_text().splitlines()]
        return {"cpu": cpu_seconds(self.pids), "reads": disk_reads(self.directory)} | {
            key: sum(int(value) for name, value in lines if name == key)
            for key in ("read_bytes", "write_bytes")}

    def compiler_seconds(self) -> dict[str, float]:
        """Returns the CPU time of each thread of the JIT compilers."""
        seconds = {}
        for pid in self.pids:
            for task in pathlib.Path(f"/proc/{pid}/task").iterdir():
                with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                    name, _, rest = (task / "stat").read_text().rpartition(")")
                    if "Compiler" in name:
                        seconds[task.name] = sum(map(int, rest.split()[11:13])) / TICKS
        return seconds


def disk_reads(directory: pathlib.Path) -> float:
    """Returns the read requests of the directory's block device; NaN if it has no single one."""
    device = directory.stat().st_dev
    stat = pathlib.Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat")
    return float(stat.read_text().split()[0] if stat.exists() else "nan")


class Ashlar(Cluster):
    """A cluster with numbered volumes. Server n mod 3 + 1 coordinates volume n."""

    def system(self, name: str) -> System:
        logs = [pathlib.Path(paths[0]) / "log" for paths in self.env["devices"].values()]
        return System(name, self.directory, list(self.env["pids"].values()), logs,
                      prefix=self.prefix)

    def volume_uri(self, volume: int, hops: int = 0) -> str:
        return self.uri(f"volume-{volume}", f"server-{(volume + hops) % COPIES + 1}")

    def add_volume(self, system: System, volume: int, size: int, *options: str) -> None:
        self.ashlar("volume", "create", f"volume-{volume}", "--size", size)
        self.attach(system, volume, size, *options)

    def attach(self, system: System, volume: int, size: int, *options: str) -> None:
        """Keeps a volume at its coordinator, and makes it a target with these options of fio."""
        self.enter_context(attached(self.volume_uri(volume), self.prefix))
        for hops in (0, 1):
            system.targets[volume, hops] = nbd(self.volume_uri(volume, hops), size, *options)

    def free_bytes(self) -> int:
        """Returns the free space of the fullest device, once all devices have reported it."""
        deadline = time.monotonic() + START_SECONDS
        while time.monotonic() < deadline:
            servers = self.ashlar("server", "list")["servers"]
            free = min(device.get("free") or 0 for one in servers for device in one["devices"])
            if free:
                return int(free)
        sys.exit("bench: a device reports no free space")


@contextlib.contextmanager
def daemon(ready: pathlib.Path, *command: object) -> Iterator[int]:
    """Runs a qemu program, and yields its process id when it has created the file `ready`."""
    with subprocess.Popen([str(word) for word in command]) as process:
        try:
            deadline = time.monotonic() + START_SECONDS
            while not ready.exists():
                if process.poll() is not None or time.monotonic() > deadline:
                    sys.exit(f"bench: {command[0]} did not start")
                time.sleep(0.05)
            yield process.pid
        finally:
            process.terminate()


@contextlib.contextmanager
def quorum(directory: pathlib.Path, size: int) -> Iterator[tuple[str, list[int]]]:
    """Yields the URI and the process ids of a quorum export that reads from its first copy."""
    with contextlib.ExitStack() as stack:
        pids, children = [], []
        for i in range(COPIES):
            image, socket = directory / f"copy-{i}.img", directory / f"copy-{i}.sock"
            output_of("fio", "--name=fill", f"--filename={image}", "--rw=write", "--bs=1m",
                      "--direct=1", f"--size={size}", "--end_fsync=1")
            pids.append(stack.enter_context(daemon(
                socket, "qemu-nbd", "--persistent", "--format=raw", "--cache=none",
                "--aio=native", "--socket", socket, image)))
            children += ["--blockdev", f"driver=nbd,node-name=c{i},server.type=unix,"
                                       f"server.path={socket},cache.direct=on"]
        socket = directory / "quorum.sock"
        pids.append(stack.enter_context(daemon(
            directory / "quorum.pid", "qemu-storage-daemon", *children, "--blockdev",
            "driver=quorum,node-name=q,vote-threshold=2,read-pattern=fifo,"
            + ",".join(f"children.{i}=c{i}" for i in range(COPIES)),
            "--nbd-server", f"addr.type=unix,addr.path={socket}",
            "--export", "type=nbd,id=e,node-name=q,name=volume,writable=on",
            "--pidfile", directory / "quorum.pid")))
        yield f"nbd+unix:///volume?socket={socket}", pids
