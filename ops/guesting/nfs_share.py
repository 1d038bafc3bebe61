"""Scenarios of ReadWriteMany file systems: Linux's NFS client in guests, and the speed."""

import concurrent.futures
import contextlib
import copy
import os
import statistics
import sys
import time

import parts
from attached import scenario
from cluster import Failed, run
from kubelet import Claim, Kubelet, call, encode, node
from nfs_load import WORKLOADS
from nfs_nodes import ROUTER, SERVICE, Router, ServerNode, Share, controller_of, namespace
from shared_root import LIMIT
from stage import Stage
from testing.harness.conda import Environment

MULTI_NODE_MULTI_WRITER = 5
SHARED = encode((2, encode((1, "ext4"), (2, "noatime"), (2, "actimeo=1"))),
                (3, encode((1, MULTI_NODE_MULTI_WRITER))))
# The second server sees the second guest under another address, as with flannel or Calico.
CLIENTS = {"first": ["10.9.0.11"], "second": ["10.9.0.12", "10.9.0.22"]}
DETECTION_SECONDS = 45  # the time after which a failover in Kubernetes stages the volume
LIBNFS = Environment("nfs-tools", "libnfs=6.0.2")  # that of Debian 12 cannot write 4 KiB
ROUNDS = 3
LOCK_7 = "(on_node flock --nonblock 7)"  # the lock lasts until the shell closes that descriptor


class Client:
    """A guest whose node plugin mounts the share."""

    def __init__(self, stack: contextlib.ExitStack, stage: Stage, router: Router,
                 name: str) -> None:
        self.name, index = name, list(CLIENTS).index(name)
        own = copy.copy(stage)
        own.directory = stage.directory / name
        own.directory.mkdir(exist_ok=True)
        tap = f"nfs{os.getpid()}-{index}"
        self.kubelet: Kubelet = stack.enter_context(node(own, modules=("nfsv4",), devices=(
            "-netdev", f"tap,id=lan,ifname={tap},script=no,downscript=no",
            "-device", f"virtio-net-pci,netdev=lan,mac=52:54:00:00:01:0{index}")))
        router.add_tap(tap)
        self.claim = Claim(stage.volume, SHARED, {"nfsAddress": SERVICE})
        self.kubelet.do("ip link set eth1 up")
        for address in CLIENTS[name]:
            self.kubelet.do(f"ip address add {address}/24 dev eth1")
        self.connect_from(CLIENTS[name][0])

    def connect_from(self, address: str) -> None:
        self.kubelet.do(f"ip route replace {SERVICE} via {ROUTER} src {address}")

    def start_appending(self) -> None:
        self.kubelet.use(self.claim)
        other, = set(CLIENTS) - {self.name}
        self.kubelet.do(
            f"touch /host/run/acknowledged; on_node python3 -IS {parts.HERE}/nfs_appender.py"
            f" {self.claim.target()} {self.name} {other} /run >/dev/ttyS0 2>&1 & appender=$!")

    def acknowledged(self) -> dict[int, float]:
        """Returns the time of each number. Fails if the appender has."""
        lines = self.kubelet.do("cat /host/run/acknowledged && [ -e /proc/$appender/cwd ]")
        return {int(line.split()[0]): float(line.split()[1]) for line in lines.splitlines()}

    def await_progress(self) -> None:
        goal, deadline = len(self.acknowledged()) + 5, time.monotonic() + LIMIT
        while len(self.acknowledged()) < goal:
            if time.monotonic() > deadline:
                raise Failed(f"not within {LIMIT} s: {self.name} appends")
            time.sleep(1)  # leaves the emulated processor to the appender


def await_both(stage: Stage, clients: list[Client], since: int, fault: str) -> int:
    """Prints the longest pause after a number, and returns the last number."""
    pauses = []
    for client in clients:
        client.await_progress()
        done = client.acknowledged()
        times = [at for number, at in done.items() if number >= since]
        pauses.append(max(later - earlier for earlier, later in zip(times, times[1:])))
    stage.say(f"{fault}: the longest pause was {max(pauses):.0f} s")
    return max(done) - 2


@scenario("--netns", slow=True,
          sabotage=("the next server has no records of the clients", "has got the lock|Errno 5"))
def nfs_failover(stage: Stage) -> None:
    """two guests append to one file of a share under locks, while its server's node dies and while
    the next server restarts; then the guests are fenced"""
    with contextlib.ExitStack() as stack:
        router, share = Router(stack.enter_context(namespace("router"))), Share(stage)
        controller = stack.enter_context(controller_of(stage))
        stage.cluster.ashlar("volume", "create", stage.volume, "--size", "256MiB")
        old, new = (ServerNode(stack, stage, router, number) for number in (1, 2))
        clients = [Client(stack, stage, router, name) for name in CLIENTS]
        share.admit(dict(CLIENTS))
        old.stage(controller)
        old.serve(share)
        with concurrent.futures.ThreadPoolExecutor() as threads:
            list(threads.map(Client.start_appending, clients))
        last = await_both(stage, clients, 0, "without a fault")

        old.die()
        clients[1].connect_from(CLIENTS["second"][1])
        time.sleep(DETECTION_SECONDS)
        old.fence(controller)
        new.stage(controller)
        if stage.sabotaged:
            run(*new.inside(), "rm", "-r", new.mount / ".ashlar-share/recovery")
        new.serve(share)
        last = await_both(stage, clients, last, "the server's node died")

        for _ in range(2):  # the second time, within the grace period
            new.stop_serving()
            new.serve(share)
        await_both(stage, clients, last, "the server restarted twice")

        verify(stage, clients)
        clients[1].kubelet.do(f"exec 7>/host{clients[1].claim.target()}/held && {LOCK_7}")
        share.admit({"first": CLIENTS["first"]})
        new.await_version(share)
        is_fenced(stage, *clients)
        is_refused_after_its_return(stage, clients[0], new, share)
        new.die()
        unstage(clients[0])
        stage.say("a client unmounts the share although its server is gone")


def verify(stage: Stage, clients: list[Client]) -> None:
    acknowledged = {client.name: client.acknowledged() for client in clients}
    for client in clients:
        client.kubelet.do("touch /host/run/stop")
    for client in clients:
        client.kubelet.do("wait $appender")
    directory = f"/host{clients[0].claim.target()}"
    lines = [line.split() for line in clients[0].kubelet.do(f"forget; cat {directory}/log")
             .splitlines()]
    files = clients[0].kubelet.do(f"ls -1A {directory} | cat").split()
    if [int(number) for number, _ in lines] != list(range(1, len(lines) + 1)):
        raise Failed("the file's numbers are not consecutive")
    for name, numbers in acknowledged.items():
        lost = [number for number in numbers if [str(number), name] not in lines[number - 1:number]
                or f"number-{number}" not in files]
        if lost:
            raise Failed(f"the lines or directories {lost} of {name} are lost")
    if any(file.startswith(".") or file == "lost+found" for file in files):
        raise Failed("the clients see the server's own files")
    stage.say(f"{len(lines)} lines: none is lost or doubled, and no lock had two owners")


def is_fenced(stage: Stage, other: Client, fenced: Client) -> None:
    file = f"/host{fenced.claim.target()}/late"
    fenced.kubelet.do(f"! (echo late >{file})")
    other.kubelet.do(f"[ ! -e {file} ] && {LOCK_7} 7>/host{other.claim.target()}/held")
    fenced.kubelet.do("exec 7>&-; true")
    if not fenced.kubelet.abnormal(fenced.claim) or other.kubelet.abnormal(other.claim):
        raise Failed("only the fenced client's condition must be abnormal")
    unstage(fenced)
    stage.say("a fenced client cannot write, loses its lock, is abnormal, and unmounts the share")


def is_refused_after_its_return(stage: Stage, client: Client, server: ServerNode,
                                share: Share) -> None:
    """Closing a file with unwritten data blocks until a server answers."""
    client.kubelet.do(f"exec 8>/host{client.claim.target()}/unwritten")
    server.stop_serving()
    client.kubelet.do("dd if=/dev/zero bs=4096 count=1 >&8 & writer=$!")
    share.admit({})
    server.serve(share)
    client.kubelet.do("wait $writer; exec 8>&-; true")
    run(*server.inside(), "test", "!", "-s", server.mount / ".ashlar-share/export/unwritten")
    stage.say("a server without clients ends the blocked writes of its last one")


def unstage(client: Client) -> None:
    client.kubelet.unpublish(client.claim)
    call(client.kubelet.plugin, "Node/NodeUnstageVolume",
         (1, client.claim.volume), (2, client.claim.staging))
    client.kubelet.do("! grep ' nfs4 ' /proc/mounts")


@scenario("--netns", slow=True)
def nfs_speed(stage: Stage) -> None:
    """the speed of a share through libnfs, beside that of the volume's own mount, and the memory
    of the server"""
    with contextlib.ExitStack() as stack:
        router, share = Router(stack.enter_context(namespace("router"))), Share(stage)
        stage.cluster.ashlar("volume", "create", stage.volume, "--size", "1GiB")
        server = ServerNode(stack, stage, router, 1)
        server.stage(stack.enter_context(controller_of(stage)))
        share.admit({"router": ["10.9.1.1"]})
        server.serve(share)
        stage.say(f"idle, in MiB: {server.memory_mib()}")
        export = server.mount / ".ashlar-share/export"
        for file in ("direct", "shared"):
            run(*server.inside(), "dd", "if=/dev/urandom", f"of={export / file}", "bs=1M",
                "count=256", "conv=fsync")
        LIBNFS.fetch()
        library = LIBNFS.bin.parent / "lib/libnfs.so"
        load = [sys.executable, parts.HERE / "nfs_load.py"]
        for workload in WORKLOADS:
            run(*server.inside(), "cksum", export / "direct", export / "shared")  # caches them
            rounds = [(float(run(*server.inside(), *load, workload, export / "direct")),
                       float(router.run(*load, workload, "/shared", server.address, library)))
                      for _ in range(ROUNDS)]
            direct, shared = map(statistics.median, zip(*rounds))
            stage.say(f"{workload}: ReadWriteOnce {direct:.0f}/s, ReadWriteMany {shared:.0f}/s")
        stage.say(f"afterwards, in MiB: {server.memory_mib()}")
