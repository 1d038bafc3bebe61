"""The Proxmox plugin with Linux's NVMe driver. The inventories have a * for each publication."""

import contextlib
import itertools
import re
import shlex
import signal
from collections.abc import Callable

from api_instances import Instances
from attached import scenario
from cluster import until
from nvme_host import CLUSTER, LIMIT
from proxmox_node import DISK_KIB, PAGE, CallFailed, Node, boot, expect, serve_api
from stage import QemuIo, Stage

GROWN_BYTES = 2 * DISK_KIB * 1024
READ_IMAGE = {"file": "/tmp/image", "mode": "<"}
WRITE_IMAGE = {"file": "/tmp/image", "mode": ">"}
WHOLE_DISK = ("raw+size", None, None, 0)


@scenario(*CLUSTER)
def proxmox(stage: Stage) -> None:
    """the Proxmox plugin allocates, activates, snapshots, grows, rolls back, renames, clones,
    exports, imports and frees disks, while a server and an API instance are killed"""
    with serve_api(stage) as api, boot(stage, api) as node:
        expect("the used bytes", node.call("storage_info")["ashlar"]["used"], 0)
        disk = node.allocate(100)
        node.write(disk, "A")
        node.call("volume_snapshot", disk, "__first__")
        node.call("volume_resize", disk, GROWN_BYTES, 1)
        expect("the device's size", node.host.do(f"blockdev --getsize64 {node.call('path', disk)}"),
               str(GROWN_BYTES))

        server = api.request("GET", f"/volumes/{api.prefix}vm-100-disk-0")["coordinator"]
        stage.kill(server)
        api.processes[0].kill()
        node.write(disk, "B")
        node.call("volume_snapshot", disk, "second")
        node.call("volume_snapshot_rollback", disk, "__first__")
        moved = node.call("rename_volume", disk, 200, None)
        expect("the snapshots", sorted(node.call("volume_snapshot_info", moved)),
               ["__first__", "second"])
        expect("free space is shown", node.call("storage_info")["ashlar"]["avail"] > 0, True)
        stage.say(f"rolled back and renamed without {server} and the first API instance")
        stage.cluster.restart(server)

        expect("the reused name", node.allocate(100), disk)
        node.expect_content(moved, "B", "second")
        template = node.call("vdisk_create_base", moved)
        clone = node.call("vdisk_clone", template, 300)
        node.call("volume_export", WRITE_IMAGE, clone, *WHOLE_DISK)
        copy = node.call("volume_import", READ_IMAGE, clone, *WHOLE_DISK, 1)
        node.expect_content(copy, "A")
        until("the list shows the clone's template, and that the copy is sparse", lambda: [
            (image["parent"], image["used"])
            for image in node.call("vdisk_list", "ashlar", 300)["ashlar"]
        ] == [("base-200-disk-0", 0), (None, 65536)], LIMIT)
        expect("the inventory", api.inventory(), [
            "base-200-disk-0", "base-200-disk-0@pve-__first__", "base-200-disk-0@pve-second",
            "base-200-disk-0@template", "vm-100-disk-0", "vm-300-disk-0", "vm-300-disk-1*"])
        for each in (template, clone, copy, disk):
            node.call("vdisk_free", each)
        expect("the inventory", api.inventory(), [])
        node.check_clean()
        stage.say("a copy of the clone has the snapshot's data; nothing is left")


@scenario(*CLUSTER, slow=True)
def proxmox_hosts(stage: Stage) -> None:
    """a second host of the Proxmox plugin gets a disk only for a migration, or from high
    availability. One rolls it back while the other is alive, and again after the other has died"""
    with serve_api(stage) as api, boot(stage, api) as node, boot(stage, api, 1) as other:
        disk = node.allocate(100)
        node.write(disk, "A")
        node.call("volume_snapshot", disk, "first")
        other.refused("is active on the node", "activate_volumes", [disk])
        other.configure_guest(100, disk)
        other.refused("is active on the node", "activate_volumes", [disk])
        node.write(disk, "A")
        expect("after two refusals", api.inventory()[0], "vm-100-disk-0*")
        other.host.do("mkdir /debian/etc/pve/ha"
                      " && echo 'vm: 100' >/debian/etc/pve/ha/resources.cfg")
        other.expect_content(disk, "A")
        expect("after a takeover", api.inventory()[0], "vm-100-disk-0*")
        stage.say("a second host is refused, unless high availability has moved the guest")

        for host in (node, other):
            host.configure_guest(100, disk, "lock: migrate")
        other.write(disk, "B")
        node.expect_content(disk, "B")
        node.call("volume_snapshot_rollback", disk, "first")
        other.expect_content(disk, "A")
        stage.say("the fenced host has activated the disk again")

        unused = node.allocate(200)
        other.activate(unused)
        node.call("vdisk_free", unused)
        until("the other host has removed the paths of a deleted disk",
              lambda: len(other.host.do("ls /sys/class/nvme").split()) == 3, LIMIT)

        other.write(disk, "C")
        node.expect_content(disk, "C")
        expect("the disk", api.inventory()[0], "vm-100-disk-0**")
        other.host.guest.process.kill()
        node.call("volume_snapshot_rollback", disk, "first")
        node.expect_content(disk, "A")
        expect("the inventory", api.inventory(), ["vm-100-disk-0*", "vm-100-disk-0@pve-first"])
        stage.say("rolled back after the other host has died")

        interrupt_rollback(api, node, disk)
        stage.say("a rollback whose plugin and API instance were killed is finished by the next")
        node.call("vdisk_free", disk)
        node.check_clean()


def interrupt_rollback(api: Instances, node: Node, disk: str) -> None:
    volume = f"/volumes/{api.prefix}vm-100-disk-0"
    node.call("volume_resize", disk, 128 << 20, 1)
    node.host.do("yes | head -c 1048576 >/tmp/data")
    fill = (f"for mib in $(seq 120); do cat /tmp/data; done"
            f" | dd of={node.activate(disk)} bs=1M seek=1 conv=fsync")
    node.host.do(fill)
    node.call("volume_snapshot", disk, "full")
    node.host.do(fill)
    node.write(disk, "D")
    node.call("deactivate_volumes", [disk])
    api.request("PATCH", f"{volume}/policy", {"bytesPerSecond": 8 << 20})
    node.refused("killed", "volume_snapshot_rollback", disk, "full", kill_after=2)
    until("the revert reports progress",
          lambda: 0 < api.request("GET", "/jobs")["items"][-1]["progress"] < 1, LIMIT)
    api.processes[0].kill()
    api.request("PATCH", f"{volume}/policy", {"bytesPerSecond": 0})
    node.refused("being rewritten", "activate_volumes", [disk])
    node.call("volume_snapshot_rollback", disk, "full")
    node.expect_content(disk, "A")
    expect("the snapshots", api.inventory()[1:],
           ["vm-100-disk-0@pve-first", "vm-100-disk-0@pve-full"])


@scenario(*CLUSTER, "--servers", 2, slow=True)
def proxmox_witness(stage: Stage) -> None:
    """with two servers and a third metadata peer, a disk of the Proxmox plugin starts with its data
    after one machine is cut off"""
    with serve_api(stage) as api, boot(stage, api) as node:
        node.settings["ashlar-mirrors"] = "2"
        disk = node.allocate(100)
        node.write(disk, "A")
        for process in ["server-1"] if stage.quick else ["server-1", "metadata-1"]:
            stage.cluster.cut(process)
        api.processes[0].send_signal(signal.SIGSTOP)
        node.write(disk, "B")
        node.call("deactivate_volumes", [disk])
        node.expect_content(disk, "B")
        node.refused("UNPLACEABLE", "vdisk_alloc", "ashlar", 100, "raw", None, DISK_KIB)
        stage.say("the disk works with one server, and no new one is created")


@scenario(*CLUSTER, slow=True)
def proxmox_errors(stage: Stage) -> None:
    """the Proxmox plugin names the cause of each failure, keeps a disk that is in use, and hides
    the volume groups of guests"""
    with serve_api(stage) as api, boot(stage, api) as node:
        expired = api.new_token("expired", "--expires", "1s")
        disk = node.allocate(100)
        path = node.activate(disk)
        check_lvm_filter(node, path)
        node.host.do(f"chroot /debian perl -e 'open F, shift; sleep' {path} & user=$!")
        node.host.do("until [ -b /proc/$user/fd/3 ]; do sleep 0.1; done")
        node.refused("still in use", "vdisk_free", disk)
        node.host.do("kill $user")

        node.call("volume_export", WRITE_IMAGE, disk, *WHOLE_DISK)
        node.host.do("truncate -s 100000 /debian/tmp/image")
        node.refused("truncated", "volume_import", READ_IMAGE, disk, *WHOLE_DISK, 1)
        node.refused("ALREADY_EXISTS", "volume_import", READ_IMAGE, disk, *WHOLE_DISK, 0)
        expect("the inventory", api.inventory(), ["vm-100-disk-0*"])

        node.call("deactivate_volumes", [disk])
        host, port = stage.address("server-1")
        with contextlib.closing(QemuIo(
                f"driver=nbd,host={host},port={port},export={api.prefix}vm-100-disk-0",
                LIMIT)) as lease_holder:
            lease_holder.done()
            disk = node.call("rename_volume", disk, 200, None)
        expect("after renaming a leased volume", api.inventory(), ["vm-200-disk-0"])

        node.refused("unknown, revoked or expired", "add", "ashlar_wrong")
        node.refused("unknown, revoked or expired", "add", expired)
        node.refused("token's prefix", "add", api.token, ashlar_prefix="other-")
        node.refused("check ashlar-ca", "vdisk_free", disk, ashlar_ca="/test/other.pem")
        api.processes[0].kill()
        node.refused("Connection refused", "volume_size_info", disk, 2, ashlar_api=api.urls[0])
        node.call("add", api.new_token("small", "--quota-volumes", "1"))
        node.refused("OVER_QUOTA", "vdisk_alloc", "ashlar", 100, "raw", None, DISK_KIB)
        node.call("vdisk_free", disk)
        node.check_clean()
        node.host.do("rmmod nvme_tcp")
        node.refused("nvme-tcp cannot be loaded", "activate_storage", "ashlar")
        stage.say("each error names its cause")


def check_lvm_filter(node: Node, path: str) -> None:
    setting = re.findall(r"(?m)^global_filter.*", PAGE.read_text(encoding="utf-8"))[0]
    lvm = "chroot /debian lvm"
    node.host.do(f"{lvm} vgcreate guest {path} && {lvm} vgs guest")
    node.host.refused(f"{lvm} vgs --config {shlex.quote(f'devices {{ {setting} }}')} guest",
                      "not found")
    node.host.do("until grep -qs ID_FS_VERSION=LVM2 /debian/run/udev/data/*; do sleep 0.1; done")
    node.host.do("! grep ID_FS_TYPE=LVM /debian/run/udev/data/*")


@scenario(*CLUSTER, slow=True)
def proxmox_kills(stage: Stage) -> None:
    """the Proxmox plugin is killed after each change of each call. A repetition leaves the same
    volumes, snapshots and publications as a call that was not killed"""
    disk = "ashlar:vm-1-disk-0"
    with serve_api(stage) as api, boot(stage, api) as node:
        def prepare() -> None:
            for image in node.call("vdisk_list", "ashlar", None)["ashlar"]:
                node.call("vdisk_free", image["volid"])
            node.allocate(1)
            node.call("volume_snapshot", disk, "s")
            node.call("activate_volumes", [disk])

        prepare()
        node.call("volume_export", WRITE_IMAGE, disk, *WHOLE_DISK)
        for function, *arguments in (
                ("vdisk_alloc", "ashlar", 1, "raw", "vm-1-cloudinit", 4096),
                ("activate_volumes", [disk], "s"),
                ("deactivate_volumes", [disk]),
                ("volume_resize", disk, GROWN_BYTES, 1),
                ("volume_snapshot", disk, "t"),
                ("volume_snapshot_delete", disk, "s"),
                ("volume_snapshot_rollback", disk, "s"),
                ("rename_volume", disk, 2, None),
                ("vdisk_create_base", disk),
                ("volume_import", READ_IMAGE, "ashlar:vm-3-disk-0", *WHOLE_DISK, 0),
                ("vdisk_free", disk)):
            kills = kill_at_each_change(api, node, prepare, str(function), *arguments)
            stage.say(f"{function}: {kills} kills leave nothing behind")
        node.check_clean()


def kill_at_each_change(api: Instances, node: Node, prepare: Callable[[], None], function: str,
                        *arguments: object) -> int:
    def fails(allowed: str, kill_after: int) -> bool:
        try:
            node.call(function, *arguments, kill_after=kill_after)
            return False
        except CallFailed as error:
            if not re.search(allowed, str(error)):
                raise
            return True

    inventories = []
    for changes in itertools.count(1):
        prepare()
        if not fails("killed by signal 9", changes):
            break
        fails("ALREADY_EXISTS|NOT_FOUND", 0)  # the killed call may have made its last change
        inventories.append(api.inventory())
    expect(f"after kills of {function}", inventories, [api.inventory()] * max(1, len(inventories)))
    return len(inventories)
