"""The NVMe scenarios in which commands fail, and the guest must react."""

import pathlib
import subprocess
import time

from attached import scenario
from cluster import Failed, run
from nvme_host import CLUSTER, LIMIT, Host, Publication, boot
from stage import Stage

DEVICE_MIB = 512
# Timing.LOSS_GRACE. After this time a path confirms that the host has received its report.
LOSS_GRACE_SECONDS = 60
CONFIRMATION_SECONDS = 10  # the host has 3 s to answer
WRITE_FAULT = "No data available"  # Linux turns it into ENODATA


@scenario(*CLUSTER, "--device-bytes", DEVICE_MIB << 20, slow=True)
def nvme_errors(stage: Stage) -> None:
    """a snapshot is read-only, a loss of unflushed writes fails one flush on each path for a
    minute, a full cluster gives ENOSPC, a host loses its access when the volume is unpublished, and
    its queued write fails when the volume is published again
    """
    with boot(stage) as host:
        volume = host.create(stage.volume, 256, "--block-size", "4096")
        host.connect_all(volume)
        disk = host.disk(volume)
        host.await_paths(volume, 3)
        host.do(f"write_block {disk} 0 A")
        protects_a_snapshot(host, volume, disk)
        stage.say("a snapshot has its old data, three optimized paths, and refuses writes")
        lose_unflushed_writes(stage, host, volume, disk)
        reports_the_loss(stage, host, volume, disk)
        reports_a_full_cluster(stage, host, disk)
        stage.say("a full cluster gives ENOSPC; writes succeed again once there is space")
        host.unpublish(volume.name)
        host.await_live(volume, "no path", lambda paths: not paths)
        host.disconnect(volume)
        host.refused(f"nvme connect {volume.addresses[0].options} --nqn {volume.subsystem}", "")
        host.do("dmesg | grep 'is not allowed'")
        stage.say("an unpublished volume ends its paths, and refuses new ones")
        fences_an_ended_publication(host, host.publish(volume.name))
        stage.say("a write from an ended publication fails after the host is published again")


def fences_an_ended_publication(host: Host, old: Publication) -> None:
    host.connect_all(old, "--ctrl-loss-tmo -1")
    disk = host.disk(old)
    host.await_paths(old, 3)
    host.do("ip link set eth0 down")
    host.do(f"{{ write_block {disk} 0 O; echo $? >/tmp/status; }} >/dev/null 2>&1 &")
    host.await_live(old, "no path", lambda paths: not paths)
    host.unpublish(old.name)
    new = host.publish(old.name)
    refusals = "dmesg | grep -c 'is not allowed'"
    before = host.do(refusals)
    host.do("ip link set eth0 up")
    host.do(f"until [ -s /tmp/status ] || [ $({refusals}) -gt {before} ]; do sleep 1; done")
    host.disconnect(old)  # Linux 6.1 retries a refused path
    host.do("until [ -s /tmp/status ]; do sleep 1; done; [ $(cat /tmp/status) != 0 ]")
    host.connect_all(new)
    host.expect_block(host.disk(new), 0, "B")
    host.disconnect(new)


def protects_a_snapshot(host: Host, volume: Publication, disk: str) -> None:
    host.cluster.ashlar("snapshot", "create", f"{volume.name}@old")
    host.do(f"write_block {disk} 0 B")
    snapshot = host.publish(f"{volume.name}@old")
    host.connect_all(snapshot)
    old = host.disk(snapshot)
    host.await_live(snapshot, "three optimized paths",
                    lambda paths: [path.ana_state for path in paths] == ["optimized"] * 3)
    host.do(f"[ $(blockdev --getro {old}) = 1 ] && [ $(blockdev --getss {old}) = 4096 ]")
    # This command bypasses the kernel's own check.
    host.refused(f"nvme write-zeroes {old} --start-block 0 --block-count 0", "Write Protected")
    host.expect_block(old, 0, "A")
    host.expect_block(disk, 0, "B")
    host.disconnect(snapshot)


def cut_power(stage: Stage) -> None:
    """A server treats a replaced log file like a reboot: unflushed writes may be missing."""
    cluster = stage.cluster
    cluster.freeze(*cluster.servers)  # none may react to the end of another
    for server in cluster.servers:
        stage.kill(server)
        log = pathlib.Path(cluster.env["devices"][server][0], "log")
        run("cp", log, log.with_name("copy"))
        log.with_name("copy").replace(log)
    cluster.restart(*cluster.servers)


def lose_unflushed_writes(stage: Stage, host: Host, volume: Publication, disk: str) -> None:
    host.do(f"dd if=/dev/urandom of={disk} bs=4096 seek=1 count=1 oflag=direct conv=notrunc")
    cut_power(stage)
    host.await_paths(volume, 3)
    host.expect_block(disk, 0, "B")
    stage.cluster.await_in_sync(volume.name)


def reports_the_loss(stage: Stage, host: Host, volume: Publication, disk: str) -> None:
    """Each path reports it once, until the host is known to have received a report."""
    def use_path_to(server: str) -> None:
        if host.holder(volume) != server:
            stage.cluster.ashlar("volume", "handover", volume.name, "--to", server)
        host.await_paths(volume, 3, host.address(volume, server))

    flush = f"dd if=/dev/null of={disk} conv=notrunc,fsync"
    first, second, third = stage.cluster.servers
    use_path_to(first)
    before_report = time.monotonic()
    host.refused(flush, WRITE_FAULT)
    after_report = time.monotonic()
    host.do(flush)
    stage.say("after a loss of unflushed writes one flush fails; flushed data is intact")

    use_path_to(second)
    if time.monotonic() > before_report + LOSS_GRACE_SECONDS - CONFIRMATION_SECONDS:
        raise Failed("this machine is too slow to change paths within the grace period")
    host.refused(flush, WRITE_FAULT)
    host.do(flush)
    stage.say("within the grace period, one flush fails on a second path")

    # Nothing outside the servers shows that the grace period has ended.
    confirmed = after_report + LOSS_GRACE_SECONDS + CONFIRMATION_SECONDS
    time.sleep(max(0, confirmed - time.monotonic()))
    use_path_to(third)
    host.do(flush)
    stage.say("after the grace period, no flush fails on a third path")


def reports_a_full_cluster(stage: Stage, host: Host, disk: str) -> None:
    stage.cluster.ashlar("volume", "create", "ballast", "--size", f"{2 * DEVICE_MIB}MiB")
    filled = subprocess.run(
        ["qemu-io", "-f", "raw", "-c", f"write -P 1 0 {2 * DEVICE_MIB}M",
         stage.cluster.uris("ballast", "server-1")[0]],
        capture_output=True, text=True, check=False, timeout=LIMIT)
    if "No space left" not in filled.stdout + filled.stderr:
        raise Failed(f"the cluster is not full: {filled.stdout}{filled.stderr}")
    write = f"yes | dd of={disk} bs=1M seek=1 iflag=fullblock oflag=direct conv=notrunc,fsync"
    host.refused(f"{write} count=255", "No space left on device")
    host.expect_block(disk, 0, "B")
    stage.cluster.ashlar("volume", "delete", "ballast", "--force", "--purge")
    host.do(f"until {write} count=8; do sleep 1; done")


@scenario(*CLUSTER, slow=True)
def nvme_rescan(stage: Stage) -> None:
    """a volume grows while a path is inaccessible, and a rescan of that path keeps the new size"""
    cluster = stage.cluster
    with boot(stage) as host:
        volume = host.create(stage.volume, 64)
        host.connect_all(volume)
        disk = host.disk(volume)
        host.await_paths(volume, 3)
        server = next(name for name in cluster.servers if name != host.holder(volume))
        cluster.cut_out(server)
        paths = host.await_live(volume, "an inaccessible path", lambda live: any(
            path.ana_state == "inaccessible" for path in live))
        cluster.ashlar("volume", "grow", volume.name, "--size", "96MiB")
        size = f"/sys/block/{disk.removeprefix('/dev/')}/size"
        host.do(f"until [ $(cat {size}) = {96 * 2048} ]; do sleep 0.2; done")
        for path in paths:
            host.do(f"nvme ns-rescan /dev/{path.controller}")
        host.do("until dmesg | grep 'Identify namespace failed'; do sleep 0.2; done")
        host.do(f"[ $(cat {size}) = {96 * 2048} ] && write_block {disk} 20000 A")
        cluster.mend_links(server)
        host.await_paths(volume, 3)
        host.do(f"while grep -vx {96 * 2048} /sys/block/nvme*/size; do sleep 0.2; done")
        host.expect_block(disk, 20000, "A")
