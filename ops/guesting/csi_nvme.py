"""The scenario of the CSI node plugin with the kernel's NVMe over TCP driver."""

from attached import scenario
from cluster import until
from csi_node import WRITE, restart
from kubelet import BLOCK, EXT4, READ_ONLY_BLOCK, Claim, Kubelet, node
from shared_root import LIMIT
from stage import Stage

READ = "dd of=/dev/null bs=4096 count=1 iflag=direct status=none if="


@scenario("--netns", "--nvme", slow=True)
def csi_nvme(stage: Stage) -> None:
    """the CSI node plugin with '--attach nvme': a read-only volume, a path that is added later,
    growth, a failover while the plugin is down, and a node that is fenced and published again"""
    with node(stage, nvme=True) as kubelet:
        shared = kubelet.claim("shared", 16, READ_ONLY_BLOCK)
        disk = kubelet.use(shared)
        kubelet.do(f"cmp -n 4096 {disk} /dev/zero && ! {WRITE}{disk}")
        kubelet.release(shared)
        await_paths(kubelet, 0)
        stage.say("a read-only volume refuses writes, and unstaging deletes its controllers")

        fences_a_node_that_is_published_again(stage, kubelet)
        await_paths(kubelet, 0)

        data = kubelet.claim(stage.volume, 64, EXT4)
        stage.kill("server-3")
        kubelet.do(f"mount --bind {kubelet.use(data)} /disk && start_writer && await_writes")
        await_paths(kubelet, 2)
        restart(stage, "server-3")
        await_paths(kubelet, 3)
        stage.say("the path through a server that was down at staging is added when it is back")

        kubelet.grow(data, 128)
        kubelet.do("await_writes && [ $(($(stat -f -c '%b * %S' /disk) >> 20)) -gt 100 ]")
        await_paths(kubelet, 3)
        stage.say("the file system has grown while it was written")

        kubelet.do("stop_plugin KILL")
        holder = stage.cluster.volume(stage.volume)["coordinator"]
        stage.kill(holder)
        kubelet.do("await_writes")
        stage.say(f"writes continue without the plugin, after kill -9 of the coordinator {holder}")
        restart(stage, holder)
        kubelet.start_plugin()
        kubelet.stage(data)
        await_paths(kubelet, 3)

        kubelet.do("stop_writer && verify && umount /disk")
        kubelet.release(data)
        kubelet.do("! ls /sys/class/nvme /host/run/ashlar/csi/* 2>/dev/null | grep 'nvme[0-9]*$'")
    stage.check_file_system()
    stage.say("every file is what was written last; no I/O error; fsck is clean; no device is left")


def await_paths(kubelet: Kubelet, count: int) -> None:
    until(f"the guest has {count} paths, all live",
          lambda: states(kubelet) == ["live"] * count, LIMIT)


def states(kubelet: Kubelet) -> list[str]:
    return kubelet.do("cat /sys/class/nvme/*/state 2>/dev/null; true").split()


def fences_a_node_that_is_published_again(stage: Stage, kubelet: Kubelet) -> None:
    old = kubelet.claim("fenced", 16, BLOCK)
    # A container gets its own copy of the device node.
    for pod, disk in ("writer", kubelet.use(old)), ("reader", kubelet.publish(old, "reader", True)):
        kubelet.do(f"mknod /tmp/{pod} b $(printf '%d %d' $(stat -c '0x%t 0x%T' {disk}))")
        kubelet.do(f"cmp -n 4096 /tmp/{pod} /dev/zero")
    new = publishes_again_while_cut_off(stage, kubelet, old)
    kubelet.start_plugin()
    until("the volume's condition is abnormal", lambda: kubelet.abnormal(old), LIMIT)

    other = kubelet.claim("other", 16, BLOCK)
    kubelet.use(other)
    kubelet.publish(other, "reader", read_only=True)
    kubelet.unpublish(other, "reader")
    kubelet.stage(new)
    kubelet.do(f"cmp -n 4096 {kubelet.publish(new, 'next')} /dev/zero")
    stage.say("the write that was queued before the node was fenced has not reached the volume")

    kubelet.do(f"! {READ}/tmp/writer && ! {WRITE}/tmp/writer && ! {READ}/tmp/reader")
    kubelet.unpublish(old)
    kubelet.do(f"! {READ}/tmp/reader")
    stage.say("the device nodes of the fenced pods reach no volume")
    kubelet.unpublish(old, "reader")
    kubelet.unpublish(new, "next")
    kubelet.release(new)
    kubelet.release(other)
    kubelet.do("! ls /sys/block/*/loop/backing_file 2>/dev/null | grep .")
    stage.say("no loop device is left")
    kubelet.do("dmesg -c >/dev/null")  # these I/O errors were expected, but later ones are not


def publishes_again_while_cut_off(stage: Stage, kubelet: Kubelet, old: Claim) -> Claim:
    """The plugin is down, so only the servers can stop the write that waits in the kernel."""
    def routes(verb: str) -> None:
        for server in stage.cluster.servers:
            kubelet.do(f"ip route {verb} unreachable {stage.address(server)[0]}")

    kubelet.do("stop_plugin KILL")
    routes("add")
    kubelet.do(f"{WRITE}/tmp/writer & queued=$!")
    until("all paths have failed", lambda: states(kubelet) == ["connecting"] * 3, LIMIT)
    kubelet.do("kill -0 $queued")
    kubelet.revoke(old)
    new = kubelet.grant(old.volume, old.capability)
    routes("del")
    kubelet.do("! wait $queued")
    await_paths(kubelet, 0)
    return new
