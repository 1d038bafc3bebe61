"""What a guest is made of: Debian's cloud kernel and busybox, unpacked and not installed, and an
initial file system with one program (init)."""

import glob
import importlib.util
import lzma
import os
import pathlib
import re
import shutil
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "faulting"))

from cluster import Failed, run  # noqa: E402

HERE = pathlib.Path(__file__).resolve().parent
OPS = HERE.parent
KEPT = OPS / "target" / "guest"
KERNEL = "linux-image-cloud-amd64"
# Which Debian they are of, whatever this machine is: its kernel is what users' machines have or get.
RELEASE = "trixie"
BUSYBOX = KEPT / "usr" / "bin" / "busybox"
FETCHED = KEPT / "fetched"
# And what they need; ext4 is part of the kernel.
MODULES = ("virtio_pci", "virtio_blk", "virtio_net", "nbd", "loop")


def missing():
    """What has to be installed or fetched before a guest can run, or nothing."""
    if not shutil.which("qemu-system-x86_64"):
        return "qemu-system-x86_64 is missing: install the package qemu-system-x86"
    grpc = importlib.util.find_spec("grpc")
    if not grpc or not grpc.origin:  # without an origin, it is the directory ops/grpc
        return "Python's gRPC is missing: install the package python3-grpcio"
    if not fetched():
        return "the guest's kernel is missing: run 'ops/guest-test --fetch'"
    return None


def fetch():
    """Downloads the packages and unpacks them under target/guest."""
    if fetched():
        return
    shutil.rmtree(KEPT, ignore_errors=True)
    KEPT.mkdir(parents=True)
    apt = Apt(KEPT / "apt")
    for package in (apt.image_package(), "busybox-static"):
        run("dpkg-deb", "-x", apt.download(package), KEPT)
    shutil.rmtree(apt.directory)
    FETCHED.write_text(RELEASE, encoding="utf-8")


def fetched():
    """Whether the parts are there, and not those of another release."""
    return FETCHED.exists() and FETCHED.read_text(encoding="utf-8") == RELEASE


class Apt:
    """apt with lists of its own, so that this machine's stay as they are."""

    KEYS = "/usr/share/keyrings/debian-archive-keyring.gpg"

    def __init__(self, directory, release=RELEASE):
        self.directory, self.release = directory, release
        for part in ("lists/partial", "cache/archives/partial"):
            (directory / part).mkdir(parents=True)
        sources = directory / "sources.list"
        sources.write_text(f"deb [signed-by={self.KEYS}] {archive()} {release} main\n", encoding="utf-8")
        settings = {"Dir::Etc::SourceList": sources, "Dir::Etc::SourceParts": "/dev/null",
                    "Dir::State::Lists": directory / "lists", "Dir::Cache": directory / "cache",
                    "Dir::State::status": "/dev/null",  # ignores what this machine has installed
                    "APT::Architecture": "amd64", "Acquire::Languages": "none"}
        self.options = [f"-o{name}={value}" for name, value in settings.items()]
        self.do("apt-get", "update", "-q", "--error-on=any")

    def do(self, program, *words):
        done = subprocess.run([program, *self.options, *words], cwd=self.directory, check=False,
                              capture_output=True, text=True)
        if done.returncode:
            raise Failed(f"'{program} {' '.join(words)}' ended with {done.returncode}: {done.stderr.strip()}")
        return done.stdout

    def image_package(self):
        """The package behind the one that always depends on the newest."""
        depends = re.search(r"Depends: (linux-image-\S+)", self.do("apt-cache", "depends", KERNEL))
        if not depends:
            raise Failed(f"Debian {self.release} has no package {KERNEL}")
        return depends.group(1)

    def download(self, package):
        self.do("apt-get", "download", "-q", package)
        return next(self.directory.glob(f"{package}_*.deb"))


def archive():
    """The archive of Debian that this machine uses; the public one if it uses none."""
    known = subprocess.run(["apt-get", "indextargets", "--format", "$(REPO_URI)", "Origin: Debian",
                            "Component: main", "Identifier: Packages"],
                           check=False, capture_output=True, text=True).stdout.split()
    return next((uri for uri in known if uri.rstrip("/").endswith("debian")), "http://deb.debian.org/debian/")


def kernel(linux=KEPT):
    return next((linux / "boot").glob("vmlinuz-*"))


def modules(linux=KEPT, more=()):
    """The contents of files by name, in the order in which they need each other, as each says itself:
    another kernel has another, and has some of them built in."""
    place = next(path for path in (linux / "usr/lib/modules", linux / "lib/modules") if path.exists())
    files = {path.name.split(".")[0].replace("-", "_"): path for path in place.rglob("*.ko*")}
    built_in = {pathlib.Path(line).stem.replace("-", "_")
                for line in next(place.glob("*/modules.builtin")).read_text(encoding="utf-8").splitlines()}
    ordered = {}

    def add(name):
        if name in ordered or name in built_in:
            return
        content = files[name].read_bytes()
        if files[name].suffix == ".xz":
            content = lzma.decompress(content)
        needs = re.search(rb"\0depends=([^\0]*)\0", content).group(1).decode()
        for needed in filter(None, needs.split(",")):
            add(needed.replace("-", "_"))
        ordered[name] = content
    for wanted in (*MODULES, *more):
        add(wanted)
    return ordered


def jdk():
    """The JDK that this project is built with, found as bin/ashlar does."""
    homes = [os.environ.get("JAVA25_HOME"), os.environ.get("JAVA_HOME"), *glob.glob("/usr/lib/jvm/*")]
    for home in map(pathlib.Path, filter(None, homes)):
        release = home / "release"
        if release.exists() and 'JAVA_VERSION="25' in release.read_text(encoding="utf-8"):
            return home
    raise Failed("no JDK 25 found; set JAVA25_HOME")


def initial_file_system(directory, extra=(), linux=KEPT, more_modules=()):
    """Makes one in the directory and returns its archive.

    extra: pairs of a file or directory of this machine and its place in the guest."""
    root = directory / "root"
    (root / "bin").mkdir(parents=True)
    (root / "modules").mkdir()
    shutil.copy2(BUSYBOX, root / "bin" / "busybox")
    shutil.copy2(HERE / "init", root / "init")
    loaded = modules(linux, more_modules)
    for name, content in loaded.items():
        (root / "modules" / f"{name}.ko").write_bytes(content)
    (root / "modules" / "order").write_text("\n".join(loaded) + "\n")
    for source, place in extra:
        target = root / place.lstrip("/")
        target.parent.mkdir(parents=True, exist_ok=True)
        (shutil.copytree if source.is_dir() else shutil.copy2)(source, target)
    archive = directory / "initrd"
    names = "\n".join(str(path.relative_to(root)) for path in sorted(root.rglob("*")))
    with open(archive, "wb") as out:
        packed = subprocess.run([BUSYBOX, "cpio", "-o", "-H", "newc"], cwd=root,
                                input=names.encode(), stdout=out, stderr=subprocess.PIPE, check=False)
    if packed.returncode:
        raise Failed(f"cpio ended with {packed.returncode}: {packed.stderr.decode()}")
    shutil.rmtree(root)
    return archive
