"""An NVMe host that runs Debian with systemd, set up by the commands in use/nvme.md."""

import contextlib
import pathlib
import re
import shlex
import socket
import subprocess
import tempfile
from collections.abc import Iterator, Mapping, Sequence

import nvme_parts
import parts
from cluster import Failed, run
from guest import BOOT_SECONDS, Guest
from nvme_host import HOST_NQN, LIMIT, Host, bridge_address
from stage import Stage

PAGE = parts.OPS / "docs" / "use/nvme.md"
VERSION = "1.0"
SHUTDOWN_SECONDS = 600
# Where a guest reaches this machine's loopback interface, if the cluster has no bridge.
LOOPBACK_GATEWAY = "10.0.2.2"


def page_blocks(heading: str, values: Mapping[str, str], page: pathlib.Path = PAGE) -> list[str]:
    """Returns the code blocks of a section, with the values in place of the page's examples."""
    section = page.read_text(encoding="utf-8").partition(f"# {heading}\n")[2].partition("\n#")[0]
    for example, value in values.items():
        if example not in section:
            raise Failed(f"the section '{heading}' of {page} does not contain '{example}'")
        section = section.replace(example, value)
    return [block for language, block in re.findall(r"(?s)```(\w*)\n(.*?)```", section)
            if not language]


class Machine:
    """A guest whose root file system outlasts its reboots."""

    host: Host

    def __init__(self, stage: Stage, scratch: pathlib.Path, memory: int,
                 disks: Sequence[pathlib.Path], modules: tuple[str, ...],
                 system: nvme_parts.InstalledSystem) -> None:
        self._modules = nvme_parts.MODULES + modules
        self._disks = [word for disk in disks
                       for word in ("-drive", f"file={disk},if=virtio,format=raw")]
        self._stage, self._scratch, self._memory = stage, scratch, memory
        self._guests: list[Guest] = []
        system.fetch()
        run("qemu-img", "create", "-f", "qcow2", "-F", "raw", "-b", system.image,
            scratch / "root.qcow2")
        run(parts.OPS / "nvme-host" / "build", VERSION, scratch / "test")

    def boot(self) -> None:
        stage, scratch = self._stage, self._scratch
        logs = stage.directory / f"boot-{len(self._guests) + 1}"
        logs.mkdir(exist_ok=True)
        bridge = (stage.cluster.env["network"] or {}).get("bridge")
        tap = f"{bridge}g"
        netdev = f"tap,ifname={tap},script=no,downscript=no" if bridge else "user,ipv6=off"
        files = [(parts.HERE / name, f"/test/{name}") for name in ("nvme.sh", "systemd.sh")]
        guest = Guest(
            logs, memory=self._memory, extra=[(scratch / "test", "/test"), *files],
            linux=nvme_parts.kernel(stage.kernel), modules=self._modules,
            devices=("-netdev", f"{netdev},id=net",
                     "-device", "virtio-net-pci,netdev=net", "-device", "virtio-rng-pci",
                     "-drive", f"file={scratch / 'root.qcow2'},if=virtio,cache=unsafe",
                     *self._disks,
                     "-cpu", "Nehalem",  # AVX is slow to emulate
                     "-serial", f"unix:{scratch / 'terminal'},server=on,wait=off"))
        self._guests.append(guest)
        if bridge:
            run("ip", "link", "set", tap, "master", bridge, "up")
        self.host = Host(stage, guest)
        gateway = bridge_address(stage) if bridge else LOOPBACK_GATEWAY
        address = gateway.rpartition(".")[0] + ".250"
        self.host.do(f". /test/systemd.sh && prepare_root {address} {HOST_NQN}")
        guest.do("exec switch_root /debian /sbin/init", BOOT_SECONDS)
        self.host.do("renice_workers")

    def follow(self, block: str) -> str:
        """Runs a block of the page, and returns what its last command printed."""
        return [self.host.do(f"sh -c {shlex.quote(line)}", BOOT_SECONDS)
                for line in block.splitlines()][-1]

    def log_in(self) -> None:
        """Logs in as an ordinary user, on the third serial port."""
        self.host.do("useradd -p \"$(perl -e 'print crypt(q(secret), q(ab))')\" guest")
        with socket.socket(socket.AF_UNIX) as terminal:
            terminal.settimeout(LIMIT)
            terminal.connect(str(self._scratch / "terminal"))
            self.host.do("udevadm trigger /dev/ttyS2 && systemctl start serial-getty@ttyS2")
            for prompt, answer in ((b"login: ", b"guest"), (b"Password: ", b"secret"),
                                   (b"$ ", b"id"), (b"(guest)", b"exit")):
                shown = b""
                while prompt not in shown:
                    try:
                        shown += terminal.recv(4096)
                    except TimeoutError:
                        raise Failed(f"the login shows {shown!r}, and no {prompt!r}") from None
                terminal.sendall(answer + b"\n")

    def shut_down(self) -> str:
        """Returns the kernel's messages."""
        guest = self.host.guest
        self.host.do("journalctl -b -o short-monotonic -u ashlar-nvme")
        guest.say("systemctl reboot")
        try:
            guest.process.wait(SHUTDOWN_SECONDS)
        except subprocess.TimeoutExpired:
            raise Failed(f"the guest does not shut down: {guest.last_words()}") from None
        messages: str = guest.kernel_log.read_text(errors="replace")
        if "reboot: Restarting system" not in messages:
            raise Failed(f"the guest has ended without a shutdown: {guest.last_words()}")
        return messages

    def close(self) -> None:
        for guest in self._guests:
            if guest.process.poll() is None:
                with contextlib.suppress(Failed, OSError):  # for the transcript
                    guest.do("journalctl -b -o short-monotonic -u ashlar-nvme -u writer", 20)
            guest.close()


@contextlib.contextmanager
def booted(stage: Stage, memory: int = 512, disks: Sequence[pathlib.Path] = (),
           modules: tuple[str, ...] = (),
           system: nvme_parts.InstalledSystem = nvme_parts.SYSTEMD) -> Iterator[Machine]:
    with (tempfile.TemporaryDirectory(prefix="ashlar-guest-") as scratch,
          contextlib.closing(
              Machine(stage, pathlib.Path(scratch), memory, disks, modules, system)) as machine):
        machine.boot()
        yield machine


def install(stage: Stage, machine: Machine, volume: str, *settings: str,
            archive: bool = False) -> None:
    """Installs and configures the service, and publishes a volume. The page has no `settings`."""
    servers = ", ".join(stage.cluster.env["nvme"].values())
    package, publish, configure = page_blocks("Install the service", {
        "VERSION": VERSION, "publish db": f"publish {volume}",
        "10.0.0.1, 10.0.0.2, 10.0.0.3": servers})
    if archive:
        unpack, = page_blocks("Other distributions", {"VERSION": VERSION})
        package = unpack + package.partition("\n")[2]
    elif stage.quick:  # apt takes long to start in an emulated machine
        package = package.replace("apt install", "dpkg -i")
    nqn = machine.follow(package)
    stage.cluster.ashlar(*publish.replace("NQN", nqn).split()[1:])
    if settings:
        machine.host.do(f"printf '%s\\n' {' '.join(settings)} >>/etc/ashlar-nvme.conf")
    machine.follow(configure)
