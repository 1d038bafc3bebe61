"""A file system on a loop device, which can lose its power, hang and fill up."""

import os
import pathlib
import shutil

from ..harness.processes import Failed, attempt, await_true, run

TOOLS = {"unshare": "util-linux", "setpriv": "util-linux", "fsfreeze": "util-linux",
         "nsenter": "util-linux", "mount": "mount", "ip": "iproute2", "mkfs.ext4": "e2fsprogs",
         "mkfs.xfs": "xfsprogs", "xfs_io": "xfsprogs", "qemu-io": "qemu-utils",
         "nbdcopy": "libnbd-bin", "openssl": "openssl"}


class Disk:
    """The kernel frees the loop device at unmount, also if this process is killed."""

    def __init__(self, path: pathlib.Path, kind: str, size: int) -> None:
        self.path, self._kind, self._size = path, kind, size
        self._file = path.with_suffix(".img")
        self._mounted = self._frozen = False

    def create(self) -> None:
        self.path.mkdir(parents=True)
        with self._file.open("wb") as file:
            file.truncate(self._size)
        run(f"mkfs.{self._kind}", "-q", *(["-m0"] if self._kind == "ext4" else []), self._file)
        self.mount()

    def mount(self) -> None:
        run("mount", "-t", self._kind, "-o", "loop", self._file, self.path)
        self._mounted = True

    def unmount(self) -> None:
        self.repair()
        if self._mounted:
            await_true(f"the unmounting of {self.path}",
                       lambda: attempt("umount", self.path).returncode == 0, 0.2)
            self._mounted = False

    def shut_down(self) -> None:
        """Fails all further I/O, and discards what is not yet on the loop device."""
        run("xfs_io", "-x", "-c", "shutdown", self._mount_point())

    def freeze(self) -> None:
        self._frozen = True
        run("fsfreeze", "--freeze", self._mount_point())

    def thaw(self) -> None:
        if self._frozen:
            self._frozen = False
            run("fsfreeze", "--unfreeze", self._mount_point())

    def fill(self, leave: int) -> None:
        with (self._mount_point() / "ballast").open("wb") as file:
            length, chunk = 0, 64 << 20
            while chunk >= 1 << 16:
                try:
                    if shutil.disk_usage(self.path).free - chunk < leave:
                        chunk //= 2
                    else:
                        os.posix_fallocate(file.fileno(), length, chunk)
                        length += chunk
                except OSError:  # the server has taken the space first
                    chunk //= 2

    def repair(self) -> None:
        self.thaw()
        if os.path.exists(self.path / "ballast"):
            (self.path / "ballast").unlink()

    def _mount_point(self) -> pathlib.Path:
        """Guards the host's file system, on which the path lies while nothing is mounted."""
        if not self._mounted or not os.path.ismount(self.path):
            raise Failed(f"{self.path} is not mounted")
        return self.path
