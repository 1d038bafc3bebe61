"""A guest that boots from a qcow2 image while it is being imported."""

import contextlib
import hashlib
import json
import os
import pathlib
import struct
import subprocess
import tempfile

import parts
from attached import SHARED_CLUSTER, scenario
from cluster import Failed, run, until
from guest import KERNEL_OPTIONS, Guest
from stage import Stage, Writing

FILLER_BYTES = 128 << 20  # its slow copy outlasts the boot
EXT4_BYTES, BOOT_BYTES, SECTOR = 256 << 20, 32 << 20, 512
MASTER_BOOT_CODE = pathlib.Path("/usr/lib/syslinux/mbr/mbr.bin")
ACTIVE, FAT16 = 0x80, 0x0E


def create_image(directory: pathlib.Path, filler: bytes) -> pathlib.Path:
    """Returns a qcow2 image with an ext4 file system, followed by a boot partition."""
    tree, raw, image = directory / "tree", directory / "raw", directory / "vm.qcow2"
    tree.mkdir()
    (tree / "filler").write_bytes(filler)
    run("mkfs.ext4", "-q", "-d", tree, raw, f"{EXT4_BYTES >> 10}k")
    partition = struct.pack("<B3xB3xII", ACTIVE, FAT16, EXT4_BYTES // SECTOR, BOOT_BYTES // SECTOR)
    with raw.open("r+b") as disk:  # ext4 does not use its first sector
        disk.write(MASTER_BOOT_CODE.read_bytes().ljust(446, b"\0"))
        disk.write(partition.ljust(64, b"\0") + b"\x55\xaa")
        disk.truncate(EXT4_BYTES + BOOT_BYTES)
    install_kernel(directory, raw)
    run("qemu-img", "convert", "-O", "qcow2", raw, image)
    return image


def install_kernel(directory: pathlib.Path, raw: pathlib.Path) -> None:
    partition, settings = f"{raw}@@{EXT4_BYTES}", directory / "syslinux.cfg"
    settings.write_text(f"default linux initrd=initrd {KERNEL_OPTIONS}\n")
    run("mformat", "-i", partition, "-T", BOOT_BYTES // SECTOR, "-h", 64, "-s", 32)
    for name, file in (("linux", parts.kernel(parts.KEPT)), (settings.name, settings),
                       ("initrd", parts.initial_file_system(directory, (), parts.KEPT, ()))):
        run("mcopy", "-i", partition, file, f"::{name}")
    run("syslinux", "--install", "--offset", EXT4_BYTES, raw)


@scenario(*SHARED_CLUSTER, "--runners", 1, slow=True)
def live_import(stage: Stage) -> None:
    """a guest boots from a qcow2 image during its live import, writes, and goes on without the
    image once the copy has ended"""
    ashlar, filler = stage.cluster.ashlar, os.urandom(FILLER_BYTES)
    with contextlib.ExitStack() as cleanup:
        directory = pathlib.Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
        image, socket = create_image(directory, filler), directory / "nbd.sock"
        server = cleanup.enter_context(subprocess.Popen(
            ["qemu-nbd", "--read-only", "--persistent", "--shared=4", "--format=qcow2",
             f"--socket={socket}", image]))
        cleanup.callback(server.kill)
        until("qemu-nbd listens", socket.exists, stage.patience)
        ashlar("settings", "--copy-budget", "1MiB")
        ashlar("volume", "import", stage.volume, f"nbd+unix:///?socket={socket}", "--live")

        guest = Guest(stage.directory, devices=stage.qemu_disk("server-1"), from_disk=True)
        cleanup.callback(guest.close)
        guest.do("mount -t ext4 /dev/vda /disk")
        writing = Writing(guest, stage.patience)
        listed = json.loads(ashlar("-o", "json", "source", "list"))
        states = [row["state"] for row in listed["sources"]]
        if states != ["copying"]:
            raise Failed(f"the guest has not booted during the copy: {states}")
        stage.say(f"{guest.greeting}, up after {guest.boot_seconds:.1f} s, and the copy still runs")

        ashlar("settings", "--copy-budget", "0")
        ashlar("source", "wait", stage.volume)
        server.kill()
        writing.go_on()
        files = writing.verify()
        digest = guest.do("md5sum /disk/filler", stage.patience)[0].split()[0]
        if digest != hashlib.md5(filler).hexdigest():
            raise Failed("a file of the image differs")
        guest.do("umount /disk")
        guest.power_off()
    stage.check_file_system()
    stage.say(f"without the image, its file and {files} written files are right; fsck is clean")
