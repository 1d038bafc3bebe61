"""Three machines behind a switch, each with a server and a metadata peer. They use TLS."""

import contextlib
import json
import os
import pathlib
import tempfile
from collections.abc import Iterator
from typing import Any

from ..harness import OPS
from ..harness.daemons import AGENT_PORT, METADATA_PORT, Daemon, peer_arguments, server_arguments
from ..harness.processes import attempt, await_true, run
from ..harness.sites import Site

HOSTS = {number: f"10.77.0.{number}" for number in (1, 2, 3)}
DEVICE_BYTES = 2 << 30


class Cluster:
    """Machine N has the server sN, the peer mN and the switch port portN."""

    def __init__(self, scratch: pathlib.Path, logs: pathlib.Path) -> None:
        self.scratch, self.logs = scratch, logs
        self.site = Site(OPS / "bin/ashlar",
                         ",".join(f"{host}:{METADATA_PORT}" for host in HOSTS.values()),
                         scratch / "tls")
        self.daemons: dict[str, Daemon] = {}

    def home(self, machine: int) -> pathlib.Path:
        """The directory of a server, which is a file system of its own."""
        return self.scratch / f"s{machine}"

    def socket(self, machine: int) -> pathlib.Path:
        return self.scratch / f"s{machine}.socket"

    def slow_disk_marker(self, machine: int) -> pathlib.Path:
        return self.scratch / f"slow-{machine}"

    def on(self, machine: int) -> list[str]:
        """Returns the prefix that runs a command in a machine's network."""
        return ["nsenter", f"--net={self.scratch}/net-{machine}"]

    def ashlar(self, *words: object) -> str:
        return run(*self.site.command(*words))

    def show(self, *words: object) -> Any:
        return json.loads(self.ashlar("-o", "json", *words))

    def explain(self) -> dict[str, Any]:
        """Returns the findings by their subject."""
        printed = attempt(*self.site.command("-o", "json", "explain")).stdout
        return {each["subject"]: each["findings"] for each in json.loads(printed)["explanations"]}

    def start(self, *names: str) -> None:
        for name in names:
            machine = int(name[1:])
            words = self._peer(name) if name.startswith("m") else self._server(machine)
            self.daemons[name] = Daemon(
                [*self.on(machine), *self.site.command(*words)], self.logs / f"{name}.log",
                self.scratch, os.environ | {"LD_PRELOAD": f"{self.scratch}/delay_syncs.so",
                                            "SLOW_DISK": str(self.slow_disk_marker(machine))})
        for name in names:
            self.daemons[name].runs_until(f"{name} is ready", self.daemons[name].ready)

    def kill(self, name: str) -> None:
        self.daemons.pop(name).kill()

    def kill_all(self) -> None:
        for name in list(self.daemons):
            self.kill(name)

    def await_full_redundancy(self) -> None:
        await_true("all volumes are healthy", lambda: all(
            volume["health"] == "healthy" for volume in self.show("volume", "list")["volumes"]), 1)

    def _peer(self, name: str) -> list[object]:
        return peer_arguments(name, {f"m{n}": host for n, host in HOSTS.items()},
                              self.scratch / name)

    def _server(self, machine: int) -> list[object]:
        """Leases stay where the test has put them."""
        return [*server_arguments(f"s{machine}", HOSTS[machine], self.home(machine), DEVICE_BYTES),
                *self.site.server_options(), "--nbd-socket", self.socket(machine),
                "--device-class=ssd", "--lease-follow-delay=0s"]


@contextlib.contextmanager
def running(logs: pathlib.Path) -> Iterator[Cluster]:
    """Needs the namespaces of harness.namespaces.enter."""
    logs.mkdir(parents=True, exist_ok=True)
    for old in logs.glob("*.log"):
        old.unlink()
    with contextlib.ExitStack() as stack:
        scratch = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        cluster = Cluster(scratch, logs)
        run("cc", "-shared", "-fPIC", "-o", scratch / "delay_syncs.so",
            pathlib.Path(__file__).with_name("delay_syncs.c"))
        run("ip", "link", "add", "switch", "mtu", 9000, "up", "type", "bridge")
        stack.callback(run, "ip", "link", "delete", "switch")
        run("ip", "address", "add", "10.77.0.100/24", "dev", "switch")
        for machine in HOSTS:
            _add_machine(cluster, machine, stack)
        stack.callback(cluster.kill_all)
        cluster.site.create_authority(AGENT_PORT, HOSTS.values())
        cluster.start("m1", "m2", "m3")
        cluster.start("s1", "s2", "s3")
        yield cluster


def _add_machine(cluster: Cluster, machine: int, stack: contextlib.ExitStack) -> None:
    network, port = cluster.scratch / f"net-{machine}", f"port{machine}"
    network.touch()
    run("unshare", f"--net={network}", "true")
    stack.callback(run, "umount", "--lazy", network)
    run("ip", "link", "add", port, "mtu", 9000, "master", "switch", "up", "type", "veth",
        "peer", "name", "eth0", "mtu", 9000, "netns", network)
    stack.callback(run, "ip", "link", "delete", port)
    # Without segmentation offload, the switch sees packets of their real size.
    for line in ("link set lo up", "link set eth0 gso_max_segs 1 up",
                 f"address add {HOSTS[machine]}/24 dev eth0"):
        run(*cluster.on(machine), "ip", *line.split())
    cluster.home(machine).mkdir()
    run("mount", "-t", "tmpfs", "-o", f"size={2 * DEVICE_BYTES}", "disk", cluster.home(machine))
    stack.callback(run, "umount", "--lazy", cluster.home(machine))
