"""Scenarios in which the servers and a guest lose power together, and the guest boots again."""

import contextlib
import os
import subprocess

import parts
from attached import SHARED_CLUSTER, scenario
from cluster import Failed, run
from guest import Guest
from nvme_errors import WRITE_FAULT, cut_power
from stage import Stage
from systemd_host import booted, install

FILE_SYSTEMS = ("ext4", "xfs")
MIB = 320  # XFS needs 300
HOOK = parts.OPS / "libvirt" / "ashlar-hook"


def create(stage: Stage, name: str, file_system: str) -> None:
    """The volume's last MiB is outside its file system."""
    image = stage.directory / "image"
    run("truncate", "-s", f"{MIB}M", image)
    run(f"mkfs.{file_system}", "-q", image)
    stage.cluster.ashlar("volume", "create", name, "--size", f"{MIB + 1}MiB")
    stage.cluster.ashlar("volume", "import", name, image)
    image.unlink()


def write_file(disk: str, file_system: str, name: str) -> str:
    """Returns the command that mounts a disk, and syncs a new file on it."""
    return (f"mkdir -p /{file_system} && mount -t {file_system} {disk} /{file_system}"
            f" && echo {name} | dd of=/{file_system}/{name} conv=fsync")


def write_unflushed(disk: str) -> str:
    return f"dd if=/dev/urandom of={disk} bs=4096 seek={MIB * 256} count=4 oflag=direct"


def cut_power_and_recover(stage: Stage, volumes: list[str]) -> None:
    cut_power(stage)
    for name in volumes:
        stage.cluster.await_in_sync(name)


def run_hook(stage: Stage, volumes: list[str]) -> None:
    host, port = stage.address("server-1")
    disks = "".join(f"<disk type='network'><source protocol='nbd' name='{name}'>"
                    f"<host name='{host}' port='{port}'/></source></disk>" for name in volumes)
    warnings = subprocess.run(
        [HOOK, "guest", "prepare", "begin", "-"], capture_output=True, text=True, check=True,
        input=f"<domain><devices>{disks}</devices></domain>",
        env={**os.environ, "ASHLAR_HOOK_STATE": str(stage.directory / "hook")}).stderr
    if warnings:
        raise Failed(warnings)


@scenario(*SHARED_CLUSTER, slow=True)
def power_cut_nbd(stage: Stage) -> None:
    """a guest with unflushed writes loses power with all servers; after the libvirt hook, a new
    qemu mounts its ext4 and XFS, and only a disk that the hook was not given fails a flush
    """
    host, port = stage.address("server-1")
    volumes = [f"{stage.volume}-{name}" for name in (*FILE_SYSTEMS, "other")]
    disks = ("/dev/vda", "/dev/vdb", "/dev/vdc")
    devices = []
    for number, (name, file_system) in enumerate(zip(volumes, (*FILE_SYSTEMS, "ext4"))):
        create(stage, name, file_system)
        devices += ["-blockdev", f"driver=nbd,node-name=disk{number},export={name},"
                    f"server.type=inet,server.host={host},server.port={port},open-timeout=60",
                    "-device", f"virtio-blk-pci,drive=disk{number}"]
    with contextlib.closing(Guest(stage.directory, devices=devices, modules=("xfs",))) as guest:
        for disk, file_system in zip(disks, FILE_SYSTEMS):
            guest.do(write_file(disk, file_system, "before"))
        guest.do(" && ".join(map(write_unflushed, disks)))
    cut_power_and_recover(stage, volumes)
    run_hook(stage, volumes[:-1])
    with contextlib.closing(Guest(stage.directory, devices=devices, modules=("xfs",))) as guest:
        for disk, file_system in zip(disks, FILE_SYSTEMS):
            guest.do(write_file(disk, file_system, "after"))
            guest.do(f"grep before /{file_system}/before")
        stage.say("ext4 and XFS mount, have their synced files, and take new ones")
        flush = f"{write_unflushed(disks[-1])} conv=fsync"
        guest.do(f"! {flush} && {flush}")
        stage.say("without the hook, one flush fails")


@scenario(*SHARED_CLUSTER, slow=True)
def power_cut_nvme(stage: Stage) -> None:
    """an NVMe host with unflushed writes loses power with all servers, and then mounts its ext4 and
    XFS; when it survives a second power cut, a flush fails
    """
    volumes = [f"{stage.volume}-{name}" for name in FILE_SYSTEMS]
    for name, file_system in zip(volumes, FILE_SYSTEMS):
        create(stage, name, file_system)
    with booted(stage, modules=("xfs",)) as machine:
        install(stage, machine, volumes[0])
        published = [machine.host.publish(name) for name in volumes]
        disks = [f"/dev/disk/by-id/nvme-uuid.{volume.uuid}" for volume in published]

        def use_disks(file: str) -> None:
            for disk, file_system in zip(disks, FILE_SYSTEMS):
                machine.host.do(f"udevadm wait {disk} && {write_file(disk, file_system, file)}")

        use_disks("before")
        machine.host.do(" && ".join(["sync", *map(write_unflushed, disks)]))
        machine.host.guest.close()
        cut_power_and_recover(stage, volumes)
        machine.boot()
        use_disks("after")
        machine.host.do("grep before /ext4/before && grep before /xfs/before && umount /ext4 /xfs")
        stage.say("ext4 and XFS mount, have their synced files, and take new ones")

        machine.host.do(write_unflushed(disks[0]))
        cut_power_and_recover(stage, volumes)
        machine.host.await_paths(published[0], 3)
        machine.host.do(f"udevadm trigger --settle --action add {disks[0]}")
        machine.host.refused(f"dd if=/dev/null of={disks[0]} conv=notrunc,fsync", WRITE_FAULT)
        stage.say("a host that has survived gets its error, also after 'udevadm trigger'")
    for name in volumes:
        stage.cluster.ashlar("volume", "unpublish", name)
