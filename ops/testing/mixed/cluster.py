"""Runs the daemons. Each has a simulated machine: a process, a file system and an address."""

import os
import pathlib
import random
import signal
from collections.abc import Iterable, Sequence

from ..harness.daemons import (AGENT_PORT, METADATA_PORT, METRICS_PORT, NVME_PORT, Daemon,
                               peer_arguments, server_arguments)
from ..harness.processes import run
from ..harness.sites import Credentials, Site
from .content import MIB
from .disk import Disk
from .errors import Violation
from .network import Network, address
from .threads import Threads

PEERS = [f"metadata-{i}" for i in range(1, 4)]
SERVERS = [f"server-{i}" for i in range(1, 5)]
DAEMONS = PEERS + SERVERS
DUPLICATE = "duplicate"  # the machine for a second process with a server's identity
MACHINES = [*DAEMONS, DUPLICATE]
DEVICE_BYTES = 192 * MIB
LARGE_DEVICE_BYTES = 512 << 30
LARGE_DISK_BYTES = 16 << 30  # sparse, and enough for what such a device preallocates
MAP_CACHE_PAGES = 256  # the least that a server accepts
DEVICE_CLASS = "ssd"
CERTIFICATE_LIFETIME = "2min"  # so that renewals coincide with every kind of fault
STORE = "main"  # the backup store that is registered if the cluster has TLS


def host(machine: str) -> str:
    return address(MACHINES.index(machine))


METADATA = ",".join(f"{host(peer)}:{METADATA_PORT}" for peer in PEERS)


class Cluster:
    def __init__(self, launcher: pathlib.Path, scratch: pathlib.Path, logs: pathlib.Path,
                 threads: Threads, rng: random.Random, tls: bool, large: bool) -> None:
        self.scratch, self._logs, self._threads = scratch, logs, threads
        self.site = Site(launcher, METADATA, scratch / "member" if tls else None)
        self.credentials = Credentials(scratch / "host" if tls else None)  # of all clients
        self._capacity = LARGE_DEVICE_BYTES if large else DEVICE_BYTES
        self._memory_options = [] if large else [
            "--map-memory", MAP_CACHE_PAGES * 4096, "--location-memory", MIB]
        disk_bytes = LARGE_DISK_BYTES if large else DEVICE_BYTES + 256 * MIB
        self.disks = {name: Disk(scratch / name, rng.choice(["ext4", "xfs"]), disk_bytes)
                      for name in MACHINES}
        self.network = Network(scratch / "network", MACHINES)
        self.key_files = [scratch / "keys-1", scratch / "keys-2"]  # two keys, in both orders
        self._processes: dict[str, Daemon] = {}

    def create(self) -> None:
        keys = [f"key{i} {os.urandom(32).hex()}\n" for i in (1, 2)]
        for file, lines in zip(self.key_files, (keys, keys[::-1])):
            file.touch(0o600)
            file.write_text("".join(lines))
        for disk in self.disks.values():
            disk.create()
        self.network.create()
        self.site.create_authority(AGENT_PORT, map(host, MACHINES), CERTIFICATE_LIFETIME)
        if self.site.tls:
            self._processes["the member's agent"] = self.spawn("agent", "agent")
        self.heal()
        if self.credentials.tls:
            self.enrol_host(self.site, self.credentials.tls)
            self._processes["the host's agent"] = self.spawn_agent(self.credentials)

    def enrol_host(self, site: Site, directory: pathlib.Path) -> None:
        self._threads.require(site.has_published_machines, "the agent has published no machines")
        site.enrol_host(directory)

    def data(self, machine: str) -> pathlib.Path:
        return self.disks[machine].path / "data"

    def device(self, machine: str) -> pathlib.Path:
        return self.disks[machine].path / "device"

    def start(self, machine: str, identity: str | None = None, with_keys: bool = True) -> Daemon:
        """Call from the main thread only: a daemon dies with the thread that started it."""
        name = identity or machine
        if name in PEERS:
            words = peer_arguments(name, {peer: host(peer) for peer in PEERS}, self.data(machine))
        else:
            words = [*server_arguments(name, host(machine), self.disks[machine].path,
                                       self._capacity),
                     "--zone", name, "--device-class", DEVICE_CLASS, *self._memory_options,
                     "--metrics", f"{host(machine)}:{METRICS_PORT}",
                     *self.site.server_options(nvme=f"{host(machine)}:{NVME_PORT}"),
                     *(["--master-key", self.key_files[0]] if with_keys else [])]
        consent = [] if self.site.tls else ["--trusted-network"]
        self._processes[machine] = self.spawn(machine, *words, *consent)
        return self._processes[machine]

    def spawn(self, name: str, *words: object, site: Site | None = None,
              env: dict[str, str] | None = None) -> Daemon:
        """A process that is not named after a machine runs next to the clients."""
        enter = self.network.enter(name) if name in MACHINES else []
        return Daemon([*enter, *(site or self.site).command(*words)],
                      self._logs / f"{name}.log", self.scratch, env)

    def spawn_agent(self, credentials: Credentials) -> Daemon:
        """Starts the agent of a host."""
        return Daemon([self.site.launcher, "--tls", credentials.tls, "agent"],
                      self._logs / "host.log", self.scratch)

    def await_ready(self, daemons: dict[str, Daemon]) -> None:
        def all_ready() -> bool:
            _check_alive(daemons)
            return all(daemon.ready() for daemon in daemons.values())
        self._threads.require(all_ready, f"not all of {list(daemons)} became ready")

    def pause(self, machines: Sequence[str]) -> None:
        self._signal(machines, signal.SIGSTOP)

    def _await_paused(self, machine: str) -> None:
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
        self._threads.require(lambda: all(self._processes[name].exited() for name in machines),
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

    def take_image(self, machine: str, running: bool) -> pathlib.Path:
        """Copies a machine's files. Unless it is to keep running, the machine is left stopped."""
        image = self.scratch / f"{machine}.image"
        if running:
            self.pause([machine])
            self._await_paused(machine)
        else:
            self.stop([machine])
        run("cp", "-a", "--sparse=always", self.disks[machine].path, image)
        if running:
            self.resume([machine])
        return image

    def heal(self) -> None:
        """Ends every fault, and waits until all daemons are ready."""
        self.network.heal()
        for disk in self.disks.values():
            disk.repair()
        self.resume(list(self._processes))
        for name in DAEMONS:
            if name not in self._processes:
                self.start(name)
        self.await_ready(self._processes)

    def check_alive(self) -> None:
        _check_alive(self._processes)

    def destroy(self) -> None:
        self._signal(list(self._processes), signal.SIGKILL)
        for disk in self.disks.values():
            disk.thaw()  # a process that waits for its disk cannot die
        for process in self._processes.values():
            process.wait()
        for disk in self.disks.values():
            disk.unmount()
        self.network.destroy()

    def _signal(self, machines: Iterable[str], number: int) -> None:
        for machine in machines:
            self._processes[machine].send_signal(number)


def _check_alive(daemons: dict[str, Daemon]) -> None:
    for name, daemon in daemons.items():
        if daemon.exited():
            raise Violation(f"{name} exited by itself with code {daemon.returncode}: "
                            f"{daemon.output().splitlines()[-1:]}")
