"""The network and the server nodes of the NFS scenarios, in namespaces on this machine."""

import contextlib
import json
import os
import pathlib
import subprocess
import tempfile
from collections.abc import Iterator, Sequence

import parts
from cluster import Failed, run, until
from kubelet import WRITER, call, encode
from shared_root import LIMIT, background
from stage import Stage

SERVICE, ROUTER = "10.96.0.5", "10.9.0.1"
SERVER_EXT4 = encode((2, encode((1, "ext4"), (2, "dirsync"))), (3, encode((1, WRITER))))
ASHLAR = parts.OPS / "bin" / "ashlar"


@contextlib.contextmanager
def namespace(name: str) -> Iterator[str]:
    unique = f"ashlar-{name}-{os.getpid()}"
    run("ip", "netns", "add", unique)
    try:
        run("ip", "-netns", unique, "link", "set", "lo", "up")
        yield unique
    finally:
        run("ip", "netns", "delete", unique)


def ip(network: str, *commands: str) -> None:
    for command in commands:
        run("ip", "-netns", network, *command.split())


class Router:
    """Connects the guests to the servers. Like kube-proxy, it redirects only new connections."""

    def __init__(self, network: str) -> None:
        self.network = network
        ip(network, "link add lan type bridge", f"address add {ROUTER}/24 dev lan",
           "link set lan up")
        self.run("sysctl", "-q", "net.ipv4.ip_forward=1")

    def run(self, *command: object) -> str:
        return str(run("ip", "netns", "exec", self.network, *command))

    def add_tap(self, tap: str) -> None:
        run("ip", "link", "set", tap, "netns", self.network)
        ip(self.network, f"link set {tap} master lan up")

    def direct_service_to(self, address: str) -> None:
        self.run("iptables", "-t", "nat", "-I", "PREROUTING", "-d", SERVICE,
                 "-j", "DNAT", "--to-destination", address)


class ServerNode:
    """A node plugin and an NFS server, with mounts, processes and a network of their own."""

    def __init__(self, stack: contextlib.ExitStack, stage: Stage, router: Router,
                 number: int) -> None:
        self._stage, self._router = stage, router
        self.name, self.address = f"server-node-{number}", f"10.9.{number}.2"
        self._link, self._id = f"node{number}", f"{stage.volume}+server"
        self._home = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        self._network = stack.enter_context(namespace(self.name))
        ip(router.network, f"link add {self._link} type veth peer name eth0 netns {self._network}",
           f"address add 10.9.{number}.1/24 dev {self._link}", f"link set {self._link} up")
        ip(self._network, f"address add {self.address}/24 dev eth0", "link set eth0 up",
           f"route add default via 10.9.{number}.1")
        self._socket = f"unix://{self._home}/csi.sock"
        self.mount = self._home / "staging"
        self._plugin = self._start(
            "plugin", "unshare", "--mount", "--pid", "--kill-child", "--mount-proc", ASHLAR,
            "--metadata", stage.cluster.env["metadata"], "csi", "--mode", "node", "--attach",
            "fuse", "--node", self.name, "--notes", self._home / "notes", "--endpoint",
            self._socket)
        stack.callback(self._kill)

    def _start(self, name: str, *command: object) -> subprocess.Popen[bytes]:
        with (self._stage.directory / f"{self.name}-{name}.log").open("ab") as log:
            return subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", *map(str, command)], stdout=log, stderr=log)

    def inside(self) -> list[object]:
        """The prefix of a command that runs on this node."""
        pid = self._plugin.pid
        first = pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().strip()
        return ["nsenter", "--target", first, "--mount", "--pid",
                f"--net=/run/netns/{self._network}"]

    def stage(self, controller: str) -> None:
        context = call(controller, "Controller/ControllerPublishVolume",
                       (1, self._id), (2, f"node:{self.name}"), (3, SERVER_EXT4)).map(1)
        call(self._socket, "Node/NodeStageVolume",
             (1, self._id), (2, context), (3, str(self.mount)), (4, SERVER_EXT4))

    def fence(self, controller: str) -> None:
        call(controller, "Controller/ControllerUnpublishVolume",
             (1, self._id), (2, f"node:{self.name}"))

    def serve(self, share: "Share") -> None:
        run("cc", "-shared", "-fPIC", "-o", self._home / "libashlar_share.so",
            parts.OPS / "image/ashlar_share.c")
        self._server = self._start(
            "nfs", *self.inside(), "env", f"TMPDIR={self._home}", f"LD_LIBRARY_PATH={self._home}",
            ASHLAR, "csi-share", "--mount", self.mount, "--share", share.file)
        self._router.direct_service_to(self.address)
        self.await_version(share)

    def await_version(self, share: "Share") -> None:
        def is_current() -> bool:
            if self._server.poll() is not None:
                raise Failed(f"the NFS server of {self.name} has exited")
            status = f"cat 2>/dev/null </dev/tcp/{self.address}/2050; true"
            return self._router.run("bash", "-c", status).strip() == str(share.version)

        until("the NFS server has the current clients", is_current, LIMIT)

    def stop_serving(self) -> None:
        run(*self.inside(), "pkill", "-f", "java .* csi-share")
        self._server.wait(LIMIT)

    def memory_mib(self) -> dict[str, int]:
        """Returns the private resident memory of the server's two processes."""
        def of(pattern: str) -> int:
            pid = run(*self.inside(), "pgrep", "-f", pattern).strip()
            status = run(*self.inside(), "cat", f"/proc/{pid}/status")
            return int(status.partition("RssAnon:")[2].split()[0]) >> 10

        return {"Ganesha": of("ganesha.nfsd -F"), "csi-share": of("java .* csi-share")}

    def die(self) -> None:
        """No client gets a reset, and the page cache is lost."""
        ip(self._network, "address flush dev eth0")
        self._kill()

    def _kill(self) -> None:
        self._plugin.kill()
        self._plugin.wait()
        for note in self._home.glob("notes/*/device"):
            run("losetup", "--detach", note.read_text())
            note.unlink()


class Share:
    """The file that the controller would write."""

    def __init__(self, stage: Stage) -> None:
        self._volume, self.file, self.version = stage.volume, stage.directory / "share.json", 0

    def admit(self, clients: dict[str, Sequence[str]]) -> None:
        self.version += 1
        new = self.file.with_suffix(".new")
        new.write_text(json.dumps({
            "volume": self._volume, "id": 1, "version": self.version, "address": SERVICE,
            "mountOptions": [], "lostNodes": [], "clients": {
                name: {"nodeId": f"node:{name}", "number": 1, "readOnly": False,
                       "addresses": addresses} for name, addresses in clients.items()}}))
        new.replace(self.file)


@contextlib.contextmanager
def controller_of(stage: Stage) -> Iterator[str]:
    """Runs a controller, and yields its socket."""
    with tempfile.TemporaryDirectory() as scratch:
        socket, ready = f"unix://{scratch}/csi.sock", pathlib.Path(scratch, "ready")
        with background(stage.directory / "controller.log", ready, ASHLAR, "--metadata",
                        stage.cluster.env["metadata"], "csi", "--mode", "controller",
                        "--endpoint", socket, "--ready-file", ready):
            yield socket
