"""Runs the daemons. Each has its own simulated machine: a process and a file system."""

import os
import pathlib
import random
import signal
import subprocess
from collections.abc import Iterable, Sequence

from .content import MIB
from .disk import Disk
from .errors import Violation
from .threads import Threads

PEERS = [f"metadata-{i}" for i in range(1, 4)]
SERVERS = [f"server-{i}" for i in range(1, 5)]
DAEMONS = PEERS + SERVERS
DUPLICATE = "duplicate"  # the machine for a second process with a server's identity
DEVICE_BYTES = 192 * MIB
DEVICE_CLASS = "ssd"


def port(machine: str) -> int:
    """Fixed, because the run has its own network namespace. NBD and NVMe use the next two."""
    return 20000 + 10 * [*DAEMONS, DUPLICATE].index(machine)


METADATA = ",".join(f"127.0.0.1:{port(peer)}" for peer in PEERS)


class Cluster:
    def __init__(self, launcher: pathlib.Path, scratch: pathlib.Path, logs: pathlib.Path,
                 threads: Threads, rng: random.Random) -> None:
        self.launcher, self.scratch, self._logs, self._threads = launcher, scratch, logs, threads
        self.disks = {name: Disk(scratch / name, rng.choice(["ext4", "xfs"]),
                                 DEVICE_BYTES + 256 * MIB) for name in [*DAEMONS, DUPLICATE]}
        self.key_files = [scratch / "keys-1", scratch / "keys-2"]  # two keys, in both orders
        self._processes: dict[str, subprocess.Popen[bytes]] = {}

    def create(self) -> None:
        keys = [f"key{i} {os.urandom(32).hex()}\n" for i in (1, 2)]
        for file, lines in zip(self.key_files, (keys, keys[::-1])):
            file.touch(0o600)
            file.write_text("".join(lines))
        for disk in self.disks.values():
            disk.create()
        self.heal()

    def data(self, machine: str) -> pathlib.Path:
        return self.disks[machine].path / "data"

    def device(self, machine: str) -> pathlib.Path:
        return self.disks[machine].path / "device"

    def start(self, machine: str, identity: str | None = None) -> None:
        """Call from the main thread only: a daemon dies with the thread that started it."""
        name = identity or machine
        if name in PEERS:
            words = ["metadata", "--id", name,
                     "--peers", ",".join(f"{peer}@127.0.0.1:{port(peer)}" for peer in PEERS)]
        else:
            words = ["--metadata", METADATA, "server", "--name", name, "--zone", name,
                     "--device", f"{self.device(machine)}={DEVICE_BYTES}",
                     "--device-class", DEVICE_CLASS,
                     "--peer", f"127.0.0.1:{port(machine)}",
                     "--nbd", f"127.0.0.1:{port(machine) + 1}",
                     "--nvme", f"127.0.0.1:{port(machine) + 2}",
                     "--master-key", str(self.key_files[0])]
        self._ready_file(machine).unlink(missing_ok=True)
        self._processes[machine] = self.spawn(
            machine, *words, "--dir", self.data(machine), "--ready-file", self._ready_file(machine))

    def spawn(self, log_name: str, *words: object) -> "subprocess.Popen[bytes]":
        with (self._logs / f"{log_name}.log").open("ab") as log:
            return subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", str(self.launcher), *map(str, words)],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)

    def log(self, machine: str) -> str:
        return (self._logs / f"{machine}.log").read_text(errors="replace")

    def ready(self, machine: str) -> bool:
        return self._ready_file(machine).exists()

    def exited(self, machine: str) -> bool:
        return self._processes[machine].poll() is not None

    def pause(self, machines: Sequence[str]) -> None:
        self._signal(machines, signal.SIGSTOP)

    def await_paused(self, machine: str) -> None:
        """Returns when no thread is in a system call any more."""
        def paused() -> bool:
            tasks = pathlib.Path(f"/proc/{self._processes[machine].pid}/task")
            try:
                return all((task / "stat").read_text().rpartition(") ")[2][0] in "TZX"
                           for task in tasks.iterdir())
            except OSError:  # a thread has just ended
                return False
        self._threads.require(paused, f"{machine} did not stop at SIGSTOP")

    def resume(self, machines: Sequence[str]) -> None:
        self._signal(machines, signal.SIGCONT)

    def stop(self, machines: Sequence[str], number: int = signal.SIGTERM) -> None:
        self._signal(machines, number)
        self.resume(machines)
        self._threads.require(lambda: all(map(self.exited, machines)),
                              f"not all of {machines} ended at signal {number}")
        for machine in machines:
            del self._processes[machine]

    def kill(self, machines: Sequence[str]) -> None:
        self.stop(machines, signal.SIGKILL)

    def cut_power(self, machines: Sequence[str], disks_first: bool = False) -> None:
        """With disks_first the processes see I/O errors before they die."""
        if not disks_first:
            self.pause(machines)
        for machine in machines:
            self.disks[machine].shut_down()
        if disks_first:
            self._threads.sleep(1)
        self.kill(machines)
        for machine in machines:
            self.disks[machine].unmount()
            self.disks[machine].mount()

    def heal(self) -> None:
        """Ends every fault, and waits until all daemons are ready."""
        for disk in self.disks.values():
            disk.repair()
        self.resume(list(self._processes))
        for name in DAEMONS:
            if name not in self._processes:
                self.start(name)

        def all_ready() -> bool:
            self.check_alive()
            return all(map(self.ready, DAEMONS))
        self._threads.require(all_ready, "not all daemons became ready")

    def check_alive(self) -> None:
        for name, process in self._processes.items():
            if process.poll() is not None:
                raise Violation(f"{name} exited by itself with code {process.returncode}: "
                                f"{self.log(name).splitlines()[-1:]}")

    def destroy(self) -> None:
        self._signal(list(self._processes), signal.SIGKILL)
        for disk in self.disks.values():
            disk.thaw()  # a process that waits for its disk cannot die
        for process in self._processes.values():
            process.wait()
        for disk in self.disks.values():
            disk.unmount()

    def _signal(self, machines: Iterable[str], number: int) -> None:
        for machine in machines:
            self._processes[machine].send_signal(number)

    def _ready_file(self, machine: str) -> pathlib.Path:
        return self.scratch / f"{machine}.ready"
