"""A guest on the cluster's network that attaches volumes with Linux's NVMe driver and nvme-cli."""

import contextlib
import dataclasses
import json
import pathlib
import re
import uuid
from collections.abc import Callable, Iterator, Sequence

import nvme_parts
import parts
from attached import SHARED_CLUSTER
from cluster import Failed, run, until
from guest import Guest
from stage import Stage

# The options of ops/local-cluster that a Host needs.
CLUSTER = SHARED_CLUSTER
HOST_ID = "5d3c1f0a-7b52-4c1e-9a64-0e8f2b7d9c31"
HOST_NQN = f"nqn.2014-08.org.nvmexpress:uuid:{HOST_ID}"
DIGESTS = "--hdr-digest --data-digest"
LIMIT = 120  # seconds; the guest is emulated, and the machine may be busy
POLL_SECONDS = 0.2


@dataclasses.dataclass(frozen=True)
class Address:
    host: str
    port: int

    @staticmethod
    def parse(text: str) -> "Address":
        host, _, port = text.rpartition(":")
        return Address(host, int(port))

    @property
    def options(self) -> str:
        """The options of nvme-cli that select this address."""
        return f"--transport tcp --traddr {self.host} --trsvcid {self.port}"


@dataclasses.dataclass(frozen=True)
class Publication:
    """A volume or snapshot that is published to the guest."""

    name: str
    subsystem: str
    uuid: str
    addresses: tuple[Address, ...]


@dataclasses.dataclass(frozen=True)
class Path:
    """A controller, as the guest's kernel sees it."""

    controller: str
    address: Address
    state: str
    ana_state: str

    @staticmethod
    def parse(line: str) -> "Path":
        controller, address, state, ana_state = line.split()
        fields = dict(field.split("=") for field in address.split(","))
        return Path(controller, Address(fields["traddr"], int(fields["trsvcid"])), state, ana_state)


class Host:
    """Runs commands in the guest, and publishes volumes to it."""

    def __init__(self, stage: Stage, guest: Guest) -> None:
        self.cluster, self.guest = stage.cluster, guest
        self.published: set[str] = set()

    def do(self, command: str, limit: float = LIMIT) -> str:
        return "\n".join(self.guest.do(command, limit))

    def refused(self, command: str, message: str) -> None:
        """Runs a command that must fail, and must print the message."""
        printed = self.do(f"! {{ {command}; }}")
        if message not in printed:
            raise Failed(f"'{command}' printed '{printed}' instead of '{message}'")

    def create(self, name: str, mib: int, *options: str) -> Publication:
        self.cluster.ashlar("volume", "create", name, "--size", f"{mib}MiB", *options)
        return self.publish(name)

    def publish(self, name: str, *options: str) -> Publication:
        report = json.loads(self.cluster.ashlar(
            "-o", "json", "volume", "publish", name, "--host", HOST_NQN, *options))
        self.published.add(name)
        return Publication(name, report["subsystem"], report["uuid"],
                           tuple(map(Address.parse, report["addresses"])))

    def unpublish(self, name: str) -> None:
        self.cluster.ashlar("volume", "unpublish", name)
        self.published.remove(name)

    def address(self, volume: Publication, server: str) -> Address:
        host = self.cluster.place(server)["address"]
        return next(address for address in volume.addresses if address.host == host)

    def holder(self, volume: Publication) -> str:
        """Returns the server that holds the volume's lease."""
        return str(self.cluster.volume(volume.name)["coordinator"])

    def connect_all(self, volume: Publication, options: str = "") -> None:
        """Connects every published volume, through the discovery service of one server."""
        self.do(f"nvme connect-all {volume.addresses[0].options} {DIGESTS} --reconnect-delay 1"
                f" {options}")

    def connect(self, volume: Publication, address: Address, options: str = "") -> None:
        self.do(f"nvme connect {address.options} --nqn {volume.subsystem} {options}")

    def disconnect(self, volume: Publication) -> None:
        self.do(f"nvme disconnect --nqn {volume.subsystem}")

    def disk(self, volume: Publication) -> str:
        return str(until(f"the guest has a disk for {volume.name}",
                         lambda: self.do(f"disk_of {volume.uuid}"), LIMIT, POLL_SECONDS))

    def await_paths(self, volume: Publication, count: int,
                    optimized: Address | None = None) -> Path:
        """Waits for `count` usable paths of which exactly one is optimized, and returns that."""
        def best(paths: Sequence[Path]) -> list[Path]:
            return [path for path in paths if path.ana_state == "optimized"]

        def settled(paths: Sequence[Path]) -> bool:
            states = sorted(path.ana_state for path in paths)
            return (states == ["non-optimized"] * (count - 1) + ["optimized"]
                    and optimized in (None, best(paths)[0].address))

        return best(self.await_live(volume, f"{count} paths, one optimized", settled))[0]

    def await_live(self, volume: Publication, what: str,
                   condition: Callable[[Sequence[Path]], bool]) -> list[Path]:
        """Waits until the live paths meet the condition, and returns them."""
        live: list[Path] = []

        def met() -> bool:
            paths = map(Path.parse, self.do(f"paths_of {volume.subsystem}").splitlines())
            live[:] = [path for path in paths if path.state == "live"]
            return condition(live)

        try:
            until(f"{volume.name} has {what}", met, LIMIT, POLL_SECONDS)
        except Failed as failure:
            raise Failed(f"{failure}; its live paths are {live}") from None
        return live

    def expect_block(self, disk: str, block: int, letter: str) -> None:
        found = self.do(f"read_block {disk} {block}")
        if found != letter:
            raise Failed(f"block {block} holds {found} instead of {letter}")


def bridge_address(stage: Stage) -> str:
    """Returns this machine's address on the cluster's network."""
    shown = run("ip", "-4", "-o", "address", "show", stage.cluster.env["network"]["bridge"])
    return re.findall(r"inet ([\d.]+)", shown)[0]


@contextlib.contextmanager
def boot(stage: Stage, programs: nvme_parts.Programs = nvme_parts.BASIC,
         capture: pathlib.Path | None = None,
         files: Sequence[tuple[pathlib.Path, str]] = (), number: int = 0) -> Iterator[Host]:
    """Boots a guest on the cluster's bridge. With qemu's user networking, the guest's connections
    would end in qemu, and the guest would not see a network fault as a real host does.

    `files` are copied to the given places in the guest. Its traffic is written to `capture`.
    Guests that run at the same time need different numbers."""
    programs.fetch()
    bridge = stage.cluster.env["network"]["bridge"]
    logs = stage.directory / f"host-{number}" if number else stage.directory
    logs.mkdir(exist_ok=True)
    host_id = str(uuid.UUID(int=uuid.UUID(HOST_ID).int + number))
    tap = f"{bridge}g{number or ''}"  # qemu creates it, and it disappears with qemu
    # qemu would copy the header of the network offloads into the capture.
    offloads = "vnet_hdr=off" if capture else "vnet_hdr=on"
    dump = ("-object", f"filter-dump,id=dump,netdev=net,file={capture}") if capture else ()
    with contextlib.closing(Guest(
            logs, memory=512, extra=[(parts.HERE / "nvme.sh", "/nvme.sh"), *files],
            linux=nvme_parts.kernel(stage.kernel), modules=nvme_parts.MODULES + programs.modules,
            devices=("-netdev", f"tap,id=net,ifname={tap},script=no,downscript=no,{offloads}",
                     "-device", f"virtio-net-pci,netdev=net,mac=52:54:00:12:34:{56 + number}",
                     "-device", "virtio-rng-pci",
                     "-drive", f"file={programs.image},format=raw,if=virtio,snapshot=on",
                     *dump))) as guest:
        run("ip", "link", "set", tap, "master", bridge, "up")
        host = Host(stage, guest)
        address = bridge_address(stage).rpartition(".")[0] + f".{250 + number}"
        host.do(f". /nvme.sh && prepare_host {address} {HOST_NQN.replace(HOST_ID, host_id)}"
                f" {host_id}")
        stage.say(f"{guest.greeting}, up after {guest.boot_seconds:.1f} s")
        yield host
    for name in sorted(host.published):  # or the next scenario's guest would discover them
        host.unpublish(name)
