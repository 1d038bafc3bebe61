"""Tests 'ashlar csi-share' on a loop device, with single NFS requests. Needs root.

It runs the Ganesha of the image's base: build that first, with ops/image/build --base.
"""

import contextlib
import json
import os
import pathlib
import socket
import sys
import tempfile
import threading
import time
import uuid
from collections.abc import Callable, Iterator

from ..harness import LAUNCHER, TARGET, namespaces, program
from ..harness.processes import Failed, Process, attempt, await_true, check, run
from . import nfs

BASE = TARGET / "image/base"
FIRST, SECOND = "127.0.0.1", "127.0.0.2"


def unpack_ganesha(root: pathlib.Path) -> None:
    """Mounts the image's Ganesha at /opt, with the library that it preloads."""
    check(BASE.exists(), "run ops/image/build --base")
    layer = max((BASE / "blobs/sha256").iterdir(), key=lambda blob: blob.stat().st_size)
    run("tar", "-xf", layer, "-C", root, "./opt/ganesha", "./usr/lib/libashlar_share.so")
    (root / "usr/lib").rename(root / "opt/preload")
    run("cp", root / "opt/preload/libashlar_share.so", root / "opt/ganesha/lib")
    run("mount", "--bind", root / "opt", "/opt")


class Share:
    """A file system that commits its journal only on request, with the files a to e."""

    def __init__(self, home: pathlib.Path, log: pathlib.Path) -> None:
        self._home, self._log = home, log
        self._disk, self.mount = home / "disk", home / "mount"
        self.export = self.mount / ".ashlar-share/export"
        self.blkid_cache = home / "blkid.tab"
        self._version = 0
        run("mkfs.ext4", "-q", "-m", 0, "-b", 4096, "-N", 512, self._disk, "32M")
        run("mount", "--mkdir", "-o", "loop,dirsync,commit=3600", self._disk, self.mount)
        for name in "abcde":
            (self.mount / name).write_text("content")
        (self.mount / "link").symlink_to("a")
        run("sync", "--file-system", self.mount)
        self.admit(FIRST)

    def admit(self, *addresses: str) -> None:
        self._version += 1
        (self._home / "next").write_text(json.dumps({
            "volume": "data", "id": 1, "version": self._version, "address": "", "mountOptions": [],
            "lostNodes": [], "clients": {
                each: {"nodeId": each, "number": 1, "readOnly": False, "addresses": [each]}
                for each in addresses}}))
        (self._home / "next").replace(self._home / "share.json")

    def is_enforced(self) -> bool:
        with contextlib.suppress(OSError), socket.create_connection((FIRST, 2050)) as status:
            return status.recv(20).strip() == str(self._version).encode()
        return False

    @contextlib.contextmanager
    def served(self, version_4: bool = False) -> Iterator[None]:
        """Runs the image's Ganesha or this machine's, and kills it at the end."""
        plugin, = pathlib.Path("/usr/lib").glob("*/ganesha/libfsalvfs.so")
        select = "" if version_4 else (
            f"mount --bind /opt/ganesha/libfsalvfs.so {plugin}; PATH=/opt/ganesha/bin:$PATH;"
            f" mount -t tmpfs none {plugin.parents[1]}/libnfsidmap;")  # the image has none
        with Process(["unshare", "--mount", "--pid", "--kill-child", "--mount-proc", "sh", "-ec",
                      f'{select} exec "$@"', "sh", LAUNCHER, "csi-share", "--mount", self.mount,
                      "--share", self._home / "share.json"], self._log,
                     os.environ | {"LD_LIBRARY_PATH": "/opt/preload",
                                   "BLKID_FILE": str(self.blkid_cache)}, daemon=True) as server:
            server.runs_until("it serves", self.is_enforced)
            yield
        await_true("its ports close", lambda: not run("ss", "--no-header", "-tl"))

    def after_power_cut(self, name: str) -> os.stat_result:
        """The state of a file in a copy of what has reached the disk."""
        copy, mount = self._home / "copy", self._home / "copied"
        run("cp", "--sparse=always", self._disk, copy)
        run("mount", "--mkdir", "-o", "loop", copy, mount)
        try:
            return (mount / self.export.relative_to(self.mount) / name).lstat()
        finally:
            run("umount", mount)
            copy.unlink()

    def fill(self) -> None:
        """Takes all inodes, and all blocks that a file can get."""
        attempt("sh", "-c", 'cd "$0"; touch filler; while mktemp -p .; do :; done;'
                " cat /dev/zero >>filler; sync filler", self.export)
        check(os.statvfs(self.export).f_ffree == 0, "the share is not full")


def mounted(address: str = FIRST) -> nfs.Client:
    client = nfs.Client(f"Linux NFSv4.1 {address}", address)
    client.do(nfs.RECLAIM_COMPLETE)
    return client


def check_reclaims(handle: bytes, address: str = FIRST) -> None:
    client = nfs.Client(f"Linux NFSv4.1 {address}", address)
    status = client.status(nfs.putfh(handle), nfs.RECLAIM_OPEN)
    check(status == nfs.OK, f"the reclaim of {address} has the status {status}")


def attributes(share: Share, version_4: bool = False) -> None:
    changes = [
        ("a", [*nfs.path("a"), nfs.setattr_(nfs.SIZE, nfs.words(0, 3))], "st_size", 3),
        ("a", [*nfs.path("a"), nfs.setattr_(nfs.SIZE, nfs.words(0, 9999))], "st_size", 9999),
        ("b", [*nfs.path("b"), nfs.setattr_(nfs.MODE, nfs.words(0o400))], "st_mode", 0o100400),
        ("c", [*nfs.path("c"), nfs.setattr_(nfs.OWNER, nfs.opaque(b"77"))], "st_uid", 77),
        ("link", [*nfs.path("link"), nfs.setattr_(nfs.OWNER, nfs.opaque(b"78"))], "st_uid", 78),
        ("d", [*nfs.path("d"), nfs.setattr_(nfs.TIME_MODIFY_SET, nfs.words(1, 0, 5, 0))],
         "st_mtime", 5),
        ("e", [*nfs.path(), nfs.open_truncating("e")], "st_size", 0)]
    with share.served(version_4):
        client, lost = mounted(), []
        for name, request, field, expected in changes:
            client.do(*request)
            if getattr(share.after_power_cut(name), field) != expected:
                lost.append(f"{field} of {name}")
        check(not lost, f"a power cut loses confirmed changes: {lost}")


def directory_delegation(share: Share) -> None:
    with share.served():
        status = mounted().status(*nfs.path(), nfs.GET_DIR_DELEGATION)
        check(status in (nfs.OK, nfs.NOTSUPP), f"GET_DIR_DELEGATION has the status {status}")
        ports = {line.split()[3].rpartition(":")[2]
                 for line in run("ss", "--no-header", "-tln").splitlines()}
        check(ports == {"2049", "2050"}, f"the server listens on the ports {ports}")


def full(share: Share) -> None:
    with share.served():
        share.fill()
        share.admit(FIRST, SECOND)
        await_true("the second node is admitted", share.is_enforced)
        client = mounted(SECOND)
        handle = client.handle("a")
        client.do(nfs.putfh(handle), nfs.OPEN)
        share.fill()
    for _ in range(2):  # the second time, within the grace period
        with share.served():
            check_reclaims(handle, SECOND)


def upgrade(share: Share) -> None:
    with share.served(version_4=True):
        client = mounted()
        handle = client.handle("a")
        client.do(nfs.putfh(handle), nfs.OPEN)
    with share.served():
        check_reclaims(handle)


def reused_device(share: Share) -> None:
    """File handles contain the file system's UUID, which libblkid caches by device name."""
    device = run("findmnt", "--noheadings", "--output", "SOURCE", share.mount).strip()
    served = threading.Event()

    def cache_earlier_file_system() -> None:  # libblkid trusts an entry for two seconds
        entry = share.blkid_cache.with_suffix(".next")
        while not served.wait(0.1):
            entry.write_text(
                f'<device DEVNO="{os.stat(device).st_rdev:#06x}" TIME="{int(time.time())}.999999"'
                f' UUID="{uuid.UUID(int=1)}" TYPE="ext4">{device}</device>\n')
            entry.replace(share.blkid_cache)

    cache = threading.Thread(target=cache_earlier_file_system, daemon=True)
    cache.start()
    with share.served():
        served.set()
        cache.join()
        client = mounted()
        handle = client.handle("a")
        client.do(nfs.putfh(handle), nfs.OPEN)
    share.blkid_cache.unlink()
    with share.served():
        check_reclaims(handle)


SCENARIOS: dict[str, Callable[[Share], None]] = {
    "attributes": attributes,
    "attributes-with-version-4": lambda share: attributes(share, version_4=True),
    "directory-delegation": directory_delegation, "full": full, "upgrade": upgrade,
    "reused-device": reused_device}


def main(arguments: list[str]) -> None:
    args = program.parser("share", __doc__, SCENARIOS).parse_args(arguments)

    def run_scenario(name: str) -> None:
        (scratch / name).mkdir()
        (args.out / f"{name}.log").unlink(missing_ok=True)
        share = Share(scratch / name, args.out / f"{name}.log")
        try:
            SCENARIOS[name](share)
        finally:
            run("umount", "--lazy", share.mount)

    try:
        namespaces.enter()
        args.out.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory() as directory:
            scratch = pathlib.Path(directory)
            unpack_ganesha(scratch)
            program.run_scenarios(args.scenarios or SCENARIOS, run_scenario)
    except Failed as failure:
        sys.exit(f"share-test: {failure}; logs are in {args.out}")
