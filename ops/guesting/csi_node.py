"""Scenarios of the CSI node plugin with the kernel's NBD driver."""

import concurrent.futures

from attached import SHARED_CLUSTER, scenario
from cluster import Failed, until
from kubelet import BLOCK, EXT4, READ_ONLY_BLOCK, Claim, Kubelet, Refused, node
from shared_root import LIMIT
from stage import Stage

MANY = 100
LOAD_MODULE = "insmod /modules/nbd.ko"
WRITE = "dd if=/dev/urandom bs=4096 count=1 oflag=direct conv=notrunc,fsync status=none of="


@scenario(*SHARED_CLUSTER)
def csi_node(stage: Stage) -> None:
    """the CSI node plugin in a guest: staging without the NBD module, read-only and writable
    volumes on one device, growth, and a writer that outlasts killed servers and plugins"""
    with node(stage) as kubelet:
        shared = kubelet.claim(f"{stage.volume}-shared", 16, READ_ONLY_BLOCK)
        refuses_to_stage(stage, kubelet, shared, "run 'modprobe nbd'")
        kubelet.do(LOAD_MODULE)
        if not stage.quick:
            peers = [name for name in stage.cluster.env["pids"] if name.startswith("metadata")]
            stage.cluster.kill(*peers)
            refuses_to_stage(stage, kubelet, shared, "UNAVAILABLE: the metadata group")
            stage.cluster.restart(*peers)
        disk = kubelet.use(shared)
        kubelet.do(f"cmp -n 4096 {disk} /dev/zero && grep shared /sys/block/nbd0/backend")
        kubelet.do(f"! {WRITE}{disk}")
        kubelet.do("blockdev --setro /dev/nbd0")  # as earlier releases left it
        kubelet.release(shared)

        data = kubelet.claim(stage.volume, 64, EXT4)
        kubelet.do(f"mount --bind {kubelet.use(data)} /disk")
        kubelet.do("grep '^/dev/nbd0 /disk' /proc/mounts")
        kubelet.do("start_writer && await_writes")
        stage.say("/dev/nbd0 was read-only for one volume, and is writable for the next")

        kubelet.grow(data, 128)
        kubelet.do("await_writes && [ $(($(stat -f -c '%b * %S' /disk) >> 20)) -gt 100 ]")
        stage.say("the file system has grown while it was written")
        survives_a_killed_server(stage, kubelet)
        if not stage.quick:
            survives_plugin_restarts(stage, kubelet)

        kubelet.do("stop_writer && verify && umount /disk")
        kubelet.release(data)
        releases_a_fenced_volume(stage, kubelet)
        kubelet.do("! ls /sys/block/*/backend /sys/block/*/loop/backing_file | grep .")
        kubelet.do("while grep -q keep- /proc/$plugin/task/*/comm; do sleep 0.5; done")
    stage.check_file_system()
    stage.say("every file is what was written last; no I/O error; fsck is clean; no device is left")


def refuses_to_stage(stage: Stage, kubelet: Kubelet, claim: Claim, message: str) -> None:
    try:
        kubelet.stage(claim, expected=message)
    except Refused as refusal:
        stage.say(str(refusal))
    else:
        raise Failed(f"staging succeeded instead of failing with '{message}'")
    # No generic netlink socket has leaked: only the kernel's own is open.
    kubelet.do("[ $(awk '$2 == 16' /proc/net/netlink | wc -l) = 1 ]")


def survives_a_killed_server(stage: Stage, kubelet: Kubelet) -> None:
    killed = kill_connected_server(stage, kubelet)
    kubelet.do("await_writes")
    stage.say(f"writes continue after kill -9 of {killed}")
    restart(stage, killed)


def survives_plugin_restarts(stage: Stage, kubelet: Kubelet) -> None:
    raw = kubelet.claim(f"{stage.volume}-raw", 16, BLOCK)
    writable = kubelet.use(raw)
    read_only = kubelet.publish(raw, "reader", read_only=True)
    kubelet.do("stop_plugin KILL && await_writes")
    kubelet.start_plugin()
    kubelet.do(f"{WRITE}{writable} && ! {WRITE}{read_only} && cmp -n 4096 {writable} {read_only}")
    kubelet.unpublish(raw, "reader")
    kubelet.release(raw)
    killed = kill_connected_server(stage, kubelet)
    kubelet.do("await_writes")
    stage.say(f"writes continue after kill -9 of the plugin, its restart, and kill -9 of {killed}")
    restart(stage, killed)

    kubelet.do("stop_plugin TERM")
    killed = kill_connected_server(stage, kubelet)
    kubelet.start_plugin()
    kubelet.do("await_writes")
    stage.say(f"writes continue after SIGTERM to the plugin, kill -9 of {killed}, and a new plugin")
    restart(stage, killed)


def kill_connected_server(stage: Stage, kubelet: Kubelet) -> str:
    def connected() -> list[str]:
        connections = kubelet.do("netstat -tn | grep ESTABLISHED; true")
        servers = [server for server in stage.cluster.servers
                   if "{}:{} ".format(*stage.address(server)) in connections]
        return servers if len(servers) == 1 else []
    server: str = until("the guest is connected to one server", connected, LIMIT)[0]
    stage.kill(server)
    return server


def restart(stage: Stage, server: str) -> None:
    stage.cluster.restart(server)
    stage.cluster.await_in_sync(stage.volume)


def releases_a_fenced_volume(stage: Stage, kubelet: Kubelet) -> None:
    claim = kubelet.claim(f"{stage.volume}-fenced", 16, BLOCK)
    disk = kubelet.use(claim)
    kubelet.revoke(claim)
    kubelet.do(f"exec 4<{disk}; {WRITE}{disk} & blocked=$!")
    until("the volume's condition is abnormal", lambda: kubelet.abnormal(claim), LIMIT)
    kubelet.release(claim)
    kubelet.do("exec 4<&-; ! wait $blocked")
    stage.say("a fenced volume is reported as abnormal, its write fails, and it is unstaged")


@scenario("--netns", slow=True)
def csi_memory(stage: Stage) -> None:
    """the resident memory of the CSI node plugin with 100 attached volumes, also after they have
    lost a server and after a restart"""
    with node(stage) as kubelet, concurrent.futures.ThreadPoolExecutor(4) as pool:
        def report(when: str) -> None:
            status = kubelet.do("grep -E 'VmRSS|VmHWM|RssAnon|Threads' /proc/$plugin/status")
            stage.say(f"{when}: {' '.join(status.split())}")

        def write_all() -> None:
            kubelet.do(f"ls /host/run/pod | xargs -P 10 -I VOLUME {WRITE}/host/run/pod/VOLUME")

        kubelet.do(LOAD_MODULE)
        report("no volume")
        claims = list(pool.map(lambda n: kubelet.claim(f"many-{n}", 16, BLOCK), range(MANY)))
        list(pool.map(kubelet.use, claims))
        kubelet.do(f"[ $(ls /sys/block/*/backend | wc -l) = {MANY} ]")
        write_all()
        if any(pool.map(kubelet.abnormal, claims)):
            raise Failed("a volume's condition is abnormal")
        report(f"{MANY} volumes")
        stage.kill("server-1")
        write_all()
        report("after kill -9 of a server")
        stage.cluster.restart("server-1")
        kubelet.do("stop_plugin KILL")
        kubelet.start_plugin()
        stage.kill("server-2")
        write_all()
        report("after a restart and the loss of another server")
    stage.cluster.restart("server-2")
