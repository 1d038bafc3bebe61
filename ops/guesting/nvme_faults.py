"""The NVMe scenarios in which every server fails in turn."""

import contextlib
from collections.abc import Callable, Iterator

import nvme_parts
from attached import scenario
from cluster import OPS, until
from nvme_host import CLUSTER, LIMIT, Host, boot
from nvme_load import Load, Target
from stage import Stage

FAULTS = ("restart", "kill", "freeze", "cut")
ON_ANOTHER_SERVER = "raw"


@scenario(*CLUSTER, slow=True)
def nvme_faults(stage: Stage) -> None:
    """fio verifies its data on ext4, XFS and a raw disk with 4096-byte blocks, during a rolling
    restart or upgrade, and while each server in turn is killed, frozen and cut off"""
    cluster = stage.cluster
    faults = (("kill", stage.kill, cluster.restart),
              ("freeze", cluster.freeze, cluster.thaw),
              ("cut", cluster.cut, cluster.mend_links))
    with boot(stage, nvme_parts.EXTENDED) as host, mounted(stage, host) as targets:
        stage.say(f"undisturbed: the longest request takes {longest(Load(host, targets)):.1f} s")
        if "restart" in stage.faults:  # first, because every repair starts this build
            replace_processes(stage, host, targets)
        for name, strike, repair in (fault for fault in faults if fault[0] in stage.faults):
            for server in cluster.servers:
                pauses = survive(stage, host, targets, server, strike, repair)
                elsewhere = pauses.pop(f"{stage.volume}-{ON_ANOTHER_SERVER}")
                stage.say(f"{name} {server}: the longest pause is {max(pauses.values()):.1f} s"
                          f" where it holds the lease, and {elsewhere:.1f} s where it does not")


def longest(load: Load) -> float:
    return max(load.stop().values())


def replace_processes(stage: Stage, host: Host, targets: list[Target]) -> None:
    """Follows the procedure of docs/operate/upgrade.md."""
    cluster = stage.cluster
    what = "rolling restart" if cluster.first_build == OPS else "rolling upgrade"
    load = Load(host, targets)
    for peer in sorted(cluster.env["pids"].keys() - cluster.servers):
        cluster.restart(peer)
        until("the metadata group has a leader", cluster.leader, LIMIT)
        load.await_progress()
    stage.say(f"{what} of the metadata peers: the longest pause is {longest(load):.1f} s")
    load = Load(host, targets)
    for server in cluster.servers:
        cluster.ashlar("server", "maintenance", "enter", server)
        cluster.restart(server)
        cluster.ashlar("server", "maintenance", "exit", server)
        await_recovery(host, targets, load)
    stage.say(f"{what} of the servers: the longest pause is {longest(load):.1f} s")


@contextlib.contextmanager
def mounted(stage: Stage, host: Host) -> Iterator[list[Target]]:
    """Prepares the disks, and checks the file systems afterwards."""
    volumes = [host.create(f"{stage.volume}-ext4", 64), host.create(f"{stage.volume}-xfs", 320),
               host.create(f"{stage.volume}-{ON_ANOTHER_SERVER}", 16, "--block-size", "4096")]
    host.connect_all(volumes[0])
    ext4, xfs, raw = disks = [host.disk(volume) for volume in volumes]
    host.do(f"[ $(blockdev --getss {raw}) = 4096 ] && mkdir /ext4 /xfs")
    host.do(f"mkfs.ext4 -q {ext4} && mkfs.xfs -q {xfs}")
    mount = f"mount -t ext4 {ext4} /ext4 && mount -t xfs {xfs} /xfs"
    host.do(f"{mount} && head -c 4194304 /dev/urandom | tee /ext4/kept /xfs/kept >/tmp/kept")
    yield list(map(Target, volumes, disks, ("/ext4/fio", "/xfs/fio", raw)))
    host.do(f"umount /ext4 /xfs && e2fsck -f -n {ext4} && xfs_repair -n {xfs}")
    host.do(f"{mount} && cmp /tmp/kept /ext4/kept && cmp /tmp/kept /xfs/kept && no_errors")
    stage.say("fio found no wrong block; no I/O error; both file systems are clean")


def survive(stage: Stage, host: Host, targets: list[Target], server: str,
            strike: Callable[[str], None], repair: Callable[[str], None]) -> dict[str, float]:
    """Returns each volume's longest pause, from before the fault until after the recovery."""
    servers = stage.cluster.servers
    for target in targets:
        volume = target.volume
        holder = (servers[servers.index(server) - 1] if volume.name.endswith(ON_ANOTHER_SERVER)
                  else server)
        if host.await_paths(volume, 3).address != host.address(volume, holder):
            stage.cluster.ashlar("volume", "handover", volume.name, "--to", holder)
        host.await_paths(volume, 3, host.address(volume, holder))
    load = Load(host, targets)
    strike(server)
    load.await_progress()
    for target in targets:
        host.await_paths(target.volume, 2)
    repair(server)
    await_recovery(host, targets, load)
    return load.stop()


def await_recovery(host: Host, targets: list[Target], load: Load) -> None:
    for target in targets:
        host.await_paths(target.volume, 3)
        host.cluster.await_in_sync(target.volume.name)
    load.await_progress()
