"""The NVMe scenario that CI runs."""

import contextlib

from attached import scenario
from cluster import Failed, until
from nvme_host import CLUSTER, LIMIT, POLL_SECONDS, Host, Publication, boot, bridge_address
from nvme_relay import Relay
from stage import Stage, Writing

MIB = 1 << 20
# No keep-alive timer may end the delayed path, since that would hide a missing fence.
LATE_WRITE_OPTIONS = "--keep-alive-tmo 600 --reconnect-delay 1"
IO_TIMEOUT_MILLIS = 2000
# A busy machine must not end a path. The connections of a killed server close at once.
OPTIONS = "--keep-alive-tmo 600"


@scenario(*CLUSTER,
          sabotage=("the relay answers the challenge for the host",
                    r"block \d holds A instead of B"))
def nvme(stage: Stage) -> None:
    """Linux's NVMe driver in a guest: delayed writes arrive after a failover, discovery finds three
    paths, discard and write zeroes, the lease holder is killed under ext4, and the volume grows"""
    with boot(stage) as host:
        volume = host.create(stage.volume, 64)
        survives_late_writes(stage, host, volume)

        host.connect_all(volume, OPTIONS)
        disk = host.disk(volume)
        holder = host.holder(volume)
        host.await_paths(volume, 3, host.address(volume, holder))
        stage.say(f"connect-all finds three paths; only that to the holder, {holder}, is optimized")
        zeroes_and_discards(host, disk)
        stage.say("write zeroes and discard clear their blocks, and no others")

        host.do(f"mkfs.ext4 -q {disk} && mount -t ext4 {disk} /disk && prepare_for_load")
        writing = Writing(host.guest, stage.patience)
        stage.say(f"undisturbed, the longest round takes {writing.pause():.2f} s")
        stage.kill(holder)
        writing.go_on()
        stage.say(f"kill -9 of the lease holder: the longest pause is {writing.pause():.2f} s")
        writing.end()
        host.await_paths(volume, 2, host.address(volume, host.holder(volume)))
        stage.cluster.restart(holder)
        host.await_paths(volume, 3)

        grows(host, volume, disk)
        stage.say("the disk and its file system grow without a new connection")
        host.do("verify && umount /disk && no_errors")
        host.disconnect(volume)
    stage.check_file_system()
    stage.say("every file is what was written last; no I/O error; fsck is clean")


def survives_late_writes(stage: Stage, host: Host, volume: Publication) -> None:
    """The relay's path leads to the lease holder, so the guest prefers it whenever it is live."""
    holder = host.address(volume, "server-1")
    with contextlib.closing(Relay(bridge_address(stage), holder, stage.sabotaged)) as relay:
        host.connect(volume, relay.address, LATE_WRITE_OPTIONS)
        host.connect(volume, host.address(volume, "server-2"), LATE_WRITE_OPTIONS)
        disk = host.disk(volume)
        if host.holder(volume) != "server-1":
            stage.cluster.ashlar("volume", "handover", volume.name, "--to", "server-1")

        def late_write(block: int) -> str:
            path = host.await_paths(volume, 2, relay.address)
            timeout = f"/sys/class/nvme/{path.controller}/nvme*/queue/io_timeout"
            host.do(f"echo {IO_TIMEOUT_MILLIS} | tee {timeout}")
            relay.hold()
            # The first write times out, and Linux repeats it on the other path.
            host.do(f"write_block {disk} {block} A && write_block {disk} {block} B")
            outcome = relay.deliver(b"A" * 4096)
            host.expect_block(disk, block, "B")
            relay.reopen()
            return outcome

        host.await_paths(volume, 2, relay.address)
        host.do(f"write_block {disk} 0 C")  # the relay's path now has the claim
        stage.say(f"a late write on a path that has lost its claim has no effect: {late_write(1)}")
        stage.say(f"a late write on a path that never had a claim has no effect: {late_write(2)}")
        host.await_paths(volume, 2)
        host.disconnect(volume)


def zeroes_and_discards(host: Host, disk: str) -> None:
    host.do(f"for block in 0 1 2 3 4; do write_block {disk} $block D || break; done")
    host.do(f"nvme write-zeroes {disk} --start-block 8 --block-count 7")  # 8 sectors
    host.do(f"blkdiscard -o {3 * 4096} -l 4096 {disk}")
    for block, letter in enumerate("D0D0D"):
        host.expect_block(disk, block, letter)


def grows(host: Host, volume: Publication, disk: str) -> None:
    count_connections = "dmesg | grep -c 'creating . I/O queues'"
    connections = host.do(count_connections)
    host.cluster.ashlar("volume", "grow", volume.name, "--size", "96MiB")
    until("the guest sees the new size",
          lambda: int(host.do(f"blockdev --getsize64 {disk}")) == 96 * MIB, LIMIT, POLL_SECONDS)
    host.do(f"resize2fs {disk} && [ $(($(stat -f -c '%b * %S' /disk) >> 20)) -gt 64 ]")
    if host.do(count_connections) != connections:
        raise Failed("the guest has reconnected while the volume grew")
