"""Hypervisors with Debian's libvirt, each in namespaces of its own, and a domain for them."""

import contextlib
import os
import pathlib
import re
import shutil
import signal
import subprocess
import time
import uuid

import nvme_parts
import parts
from cluster import Failed, run, until
from guest import BOOT_SECONDS, KERNEL_OPTIONS, PROCESSORS, Guest
from stage import PAGE, Stage

DOMAIN = "guest"
ASHLAR = parts.OPS / "bin" / "ashlar"
INSTALLATION = pathlib.Path("/var/lib/ashlar")
LIMIT = 240  # seconds


class Hypervisor:
    """It shares the loopback network and the directory `shared` with the test and its peers."""

    def __init__(self, stage: Stage, shared: pathlib.Path, name: str) -> None:
        self.name, self._stage, self._shared = name, stage, shared
        self._home, self._logs = shared / name, stage.directory / name
        self._socket = self._home / "run/libvirt/libvirt-sock"
        self.uri = f"qemu+unix:///system?socket={self._socket}"
        self.migration_uri = f"unix://{self._home}/run/migration/socket"
        self._processes: list[subprocess.Popen[bytes]] = []
        self._init: int | None = None
        shutil.rmtree(self._logs, ignore_errors=True)
        self._logs.mkdir()

    def boot(self) -> None:
        """Each boot has an empty /run and a new boot id. No daemon runs yet."""
        nvme_parts.LIBVIRT.fetch()
        programs = (parts.OPS.parent, parts.jdk(), pathlib.Path.home() / ".m2")
        pid = self._await_line("boot", r"\d+", self._spawn(
            "boot", "setpriv", "--pdeathsig", "KILL",
            "unshare", "--mount", "--uts", "--pid", "--kill-child", parts.HERE / "libvirt_boot.sh",
            self.name, nvme_parts.LIBVIRT.image, self._home, self._logs,
            *(f"ro:{path}" for path in programs),
            f"rw:{self._shared}", f"rw:{self._stage.directory}"))
        self._init = int(pid)

    def cut_power(self) -> None:
        if self._init:
            with contextlib.suppress(ProcessLookupError):
                os.kill(self._init, signal.SIGKILL)
        elif self._processes:
            self._processes[0].kill()
        for process in self._processes:
            process.wait()
        self._init, self._processes = None, []

    def do(self, *command: object) -> str:
        return str(run(*self._inside(), *command, limit=LIMIT))

    def virsh(self, *words: object) -> str:
        return self.do("virsh", *words)

    def start(self, name: str, *command: object) -> subprocess.Popen[bytes]:
        """Starts a program whose output goes to NAME.log, and whose id to /run/NAME.pid."""
        return self._spawn(name, *self._inside(), "sh", "-c", 'echo $$ >"$0" && exec "$@"',
                           f"/run/{name}.pid", *command)

    def join(self, token: str) -> None:
        """Also starts the agent, for this boot."""
        self.do(ASHLAR, "join", token, "--dir", INSTALLATION)

    def certificate(self) -> str:
        return self.do("cat", INSTALLATION / "tls/cert.pem")

    def start_agent(self) -> None:
        self.start("agent", ASHLAR, "agent", "--config", INSTALLATION / "agent.conf")

    def start_relay(self) -> None:
        servers = [uri.partition("://")[2] for uri in self._stage.cluster.env["nbd"].values()]
        self._relay = self.start(
            "relay", ASHLAR, "--tls", INSTALLATION / "tls", "relay", "--socket",
            "/run/ashlar/nbd.sock", "--state-dir", "/run/ashlar-relay",
            "--server", ",".join(servers))
        self._await_line("relay", "listening.*", self._relay)

    def kill_relay(self) -> None:
        self.do("sh", "-c", "kill -KILL $(cat /run/relay.pid)")
        self._relay.wait()

    def relay_ports(self) -> set[int]:
        """Returns the ports to which the relay has TCP connections."""
        pid = (self._home / "run/relay.pid").read_text(encoding="utf-8").strip()
        sockets = self.do("ss", "--tcp", "--numeric", "--processes", "state", "established")
        return {int(port) for port in re.findall(rf":(\d+) +users:.*\bpid={pid},", sockets)}

    def start_libvirt(self) -> None:
        """Does not wait for an answer, because libvirtd gives none until its autostart is over."""
        self.do("virtlogd", "--daemon")
        self.start("daemon", "libvirtd")
        until(f"libvirtd listens on {self.name}", self._socket.exists, LIMIT)

    def _inside(self) -> list[object]:
        return ["nsenter", f"--target={self._init}", "--mount", "--uts", "--pid", "--root", "--wd",
                "env", "--ignore-environment", "PATH=/usr/sbin:/usr/bin", "LANG=C.UTF-8",
                "ASHLAR_BUILD=never", f"JAVA25_HOME={parts.jdk()}"]

    def _spawn(self, name: str, *command: object) -> subprocess.Popen[bytes]:
        log = self._logs / f"{name}.log"
        if log.exists():
            log.rename(self._logs / f"{name}-until-{time.strftime('%H%M%S')}.log")
        with log.open("wb") as output:
            self._processes.append(subprocess.Popen(
                list(map(str, command)), stdin=subprocess.DEVNULL, stdout=output, stderr=output))
        return self._processes[-1]

    def _await_line(self, name: str, pattern: str, process: subprocess.Popen[bytes]) -> str:
        def look() -> re.Match[str] | None:
            ended = process.poll() is not None
            printed = (self._logs / f"{name}.log").read_text(encoding="utf-8", errors="replace")
            if ended:
                raise Failed(f"'{name}' has failed on {self.name}: {printed.strip()}")
            return re.search(f"(?m)^({pattern})\n", printed)

        return str(until(f"'{name}' is ready on {self.name}", look, LIMIT)[1])


class DomainGuest(Guest):
    """One boot of the domain. Its second serial port is a pair of FIFOs, which the source and the
    destination of a migration both open. The output therefore ends only with the last qemu."""

    def __init__(self, stage: Stage, shared: pathlib.Path) -> None:
        self.kernel_log = stage.directory / "kernel.log"
        self.transcript = open(stage.directory / "guest.log", "a", encoding="utf-8")
        self.pending, self.aside, self.began = b"", [], time.monotonic()
        self.process = subprocess.Popen(
            ["setpriv", "--pdeathsig", "KILL", "cat", shared / "control.out"],
            stdout=subprocess.PIPE)
        self.process.stdin = open(shared / "control.in", "r+b", buffering=0)

    def mount(self) -> None:
        """Waits for the boot first."""
        self.done("booting", BOOT_SECONDS)
        self.do(". /libvirt_guest.sh && start_agent && mount -t ext4 /dev/vda /disk", LIMIT)


def documented_disk() -> str:
    section = PAGE.read_text(encoding="utf-8").partition("# Virtual machines with libvirt\n")[2]
    block = re.search(r"(?s)```xml\n(.*?)```", section)
    # Another address would not be one of this test's own.
    if not block or "socket='/run/ashlar/nbd.sock'" not in block[1]:
        raise Failed(f"{PAGE} has no libvirt disk on the relay's socket")
    return block[1]


def create_domain(stage: Stage, shared: pathlib.Path, hypervisor: Hypervisor) -> pathlib.Path:
    """Creates the domain's files, with the hypervisor's qemu-ga, and returns its XML file."""
    agent = shared / "agent"
    agent.mkdir()
    libraries = re.findall(r"/\S+", hypervisor.do("ldd", "/usr/sbin/qemu-ga"))
    hypervisor.do("cp", "--dereference", "--parents", "/usr/sbin/qemu-ga", *libraries, agent)
    extra = [(parts.HERE / "libvirt_guest.sh", "/libvirt_guest.sh"),
             *((directory, directory.name) for directory in agent.iterdir())]
    archive = parts.initial_file_system(shared, extra, more_modules=("virtio_console",))
    kernel = shutil.copy(parts.kernel(), shared)
    fifos = shared / "control.in", shared / "control.out"
    run("mkfifo", *fifos)
    hypervisor.do("chown", "libvirt-qemu", archive, kernel, *fifos)
    for log in ("kernel.log", "guest.log"):
        (stage.directory / log).unlink(missing_ok=True)
    xml = shared / "domain.xml"
    xml.write_text(f"""
        <domain type='qemu'>
          <name>{DOMAIN}</name>
          <uuid>{uuid.uuid4()}</uuid>
          <memory unit='MiB'>256</memory>
          <vcpu>{PROCESSORS}</vcpu>
          <os>
            <type arch='x86_64'>hvm</type>
            <kernel>{kernel}</kernel>
            <initrd>{archive}</initrd>
            <cmdline>{KERNEL_OPTIONS}</cmdline>
          </os>
          <features><acpi/></features>
          <on_reboot>destroy</on_reboot>
          <devices>
            {documented_disk()}
            <serial type='file'><source path='{stage.directory}/kernel.log' append='on'/></serial>
            <serial type='pipe'><source path='{shared}/control'/></serial>
            <channel type='unix'><target type='virtio' name='org.qemu.guest_agent.0'/></channel>
            <controller type='usb' model='none'/>
            <memballoon model='none'/>
          </devices>
        </domain>""", encoding="utf-8")
    return xml
