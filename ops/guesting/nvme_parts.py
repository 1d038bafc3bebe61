"""What an NVMe guest needs beyond parts.py: Debian's programs, and an older kernel.

'guest-test --fetch' downloads the basic programs. The rest is downloaded when it is first used.
"""

import dataclasses
import pathlib
import shutil
import tempfile

import parts
from cluster import run

DIRECTORY = parts.OPS / "target" / "guest-nvme"
# The Debian release that has each kernel.
KERNELS = {"6.1": "bookworm", "6.12": parts.RELEASE}
DEFAULT_KERNEL = "6.12"
MODULES = ("virtio_rng", "nvme_tcp")


@dataclasses.dataclass(frozen=True)
class Programs:
    """Debian packages and their dependencies, unpacked into the image of a file system."""

    name: str
    packages: tuple[str, ...]
    modules: tuple[str, ...] = ()

    @property
    def image(self) -> pathlib.Path:
        return DIRECTORY / f"{self.name}.img"

    def fetched(self) -> bool:
        return self._stamp.exists() and self._stamp.read_text(encoding="utf-8") == self._contents

    def fetch(self) -> None:
        if self.fetched():
            return
        DIRECTORY.mkdir(parents=True, exist_ok=True)
        self._stamp.unlink(missing_ok=True)
        self.image.unlink(missing_ok=True)
        with tempfile.TemporaryDirectory(dir=DIRECTORY) as scratch:
            root = pathlib.Path(scratch, "root")
            self._fill(root)
            run("mkfs.ext4", "-q", "-O", "^has_journal", "-d", root, self.image, "1G")
        self._stamp.write_text(self._contents, encoding="utf-8")

    def _fill(self, root: pathlib.Path) -> None:
        apt = parts.Apt(root.with_name("apt"))
        apt.do("apt-get", "install", "-q", "-y", "--download-only", "--no-install-recommends",
               *self.packages)
        for package in apt.directory.glob("cache/archives/*.deb"):
            run("dpkg-deb", "-x", package, root)

    @property
    def _stamp(self) -> pathlib.Path:
        return DIRECTORY / f"{self.name}.fetched"

    @property
    def _contents(self) -> str:
        return " ".join((parts.RELEASE, *self.packages))


class InstalledSystem(Programs):
    """A Debian system that can boot. Only root can create it."""

    def _fill(self, root: pathlib.Path) -> None:
        run("mmdebstrap", "--variant=apt", f"--include={','.join(self.packages)}",
            "--dpkgopt=force-unsafe-io", "--dpkgopt=path-exclude=/usr/share/locale/*",
            '--customize-hook=chroot "$1" systemctl enable systemd-networkd',
            parts.RELEASE, root, parts.archive(), limit=900)


SYSTEMD = InstalledSystem(
    "systemd", ("systemd-sysv", "udev", "kmod", "login", "nvme-cli", "e2fsprogs"))
BASIC = Programs("basic", ("nvme-cli", "e2fsprogs"))
TLS = Programs("tls", (*BASIC.packages, "ktls-utils", "keyutils"),
               modules=("tls", "gcm", "ghash_generic"))
# The packages after xfsprogs are for blktests.
EXTENDED = Programs(
    "extended",
    (*BASIC.packages, "fio", "xfsprogs", "bash", "bsdextrautils", "coreutils", "diffutils",
     "findutils", "gawk", "grep", "gzip", "jq", "kmod", "libc-bin", "mount", "sed", "udev",
     "util-linux"),
    modules=("xfs",))
PROXMOX = Programs(
    "proxmox",
    ("nvme-cli", "perl", "libio-socket-ssl-perl", "libjson-xs-perl", "coreutils", "kmod", "udev",
     "lvm2", "netbase"))
OS_BRICK = InstalledSystem("os-brick", (*SYSTEMD.packages, "python3-os-brick"))
HOST_KEYS = InstalledSystem("host-keys", (*OS_BRICK.packages, "keyutils", "ktls-utils", "perl"))
# Not libvirt-daemon-system: its network driver would add a bridge and firewall rules.
LIBVIRT = InstalledSystem(
    "libvirt",
    ("systemd", "libvirt-daemon", "libvirt-daemon-driver-qemu", "libvirt-daemon-log",
     "libvirt-clients", "qemu-system-x86", "qemu-guest-agent", "python3", "iproute2"))


def kernel(version: str) -> pathlib.Path:
    """Returns the directory into which the kernel's package is unpacked."""
    if KERNELS[version] == parts.RELEASE:
        return pathlib.Path(parts.KEPT)
    directory = DIRECTORY / f"linux-{version}"
    if not directory.exists():
        DIRECTORY.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=DIRECTORY) as scratch:
            apt = parts.Apt(pathlib.Path(scratch, "apt"), KERNELS[version])
            unpacked = pathlib.Path(scratch, "root")
            run("dpkg-deb", "-x", apt.download(apt.image_package()), unpacked)
            shutil.move(unpacked, directory)
    return directory
