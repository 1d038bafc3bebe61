"""A Debian system with Keystone, Cinder and Tempest. A run's changes go to an overlay."""

import pathlib
import re
import shutil
import subprocess

import parts
from api_instances import Instances
from cluster import OPS, Failed, run

from ..harness.namespaces import ISOLATED

INSTALLED = OPS / "target" / "cinder" / "root"
PACKAGES = ("python3-cinder", "python3-keystone", "cinder-common", "keystone", "tempest",
            "cinder-tempest-plugin", "rabbitmq-server", "qemu-utils",
            "mariadb-server", "python3-pymysql")
INSIDE = pathlib.Path(__file__).with_name("inside")
PAGE = OPS / "docs" / "install/openstack.md"
LIMIT = 1800  # seconds


def install() -> None:
    if not INSTALLED.exists():
        partial = INSTALLED.with_suffix(".partial")
        shutil.rmtree(partial, ignore_errors=True)
        partial.parent.mkdir(parents=True, exist_ok=True)
        run("unshare", "--mount", "mmdebstrap", "--variant=apt", "--dpkgopt=force-unsafe-io",
            f"--include={','.join(PACKAGES)}", parts.RELEASE, partial, parts.archive(), limit=LIMIT)
        partial.rename(INSTALLED)


def isolated(*command: str) -> int:
    """Runs a command whose processes, mounts and network end with it. The shell reaps orphans."""
    return subprocess.call([*ISOLATED, "--uts",
                            "sh", "-c", 'hostname localhost && "$@"; exit', "sh", *command])


class Root:
    """Use it only in a command of isolated()."""

    def __init__(self, scratch: pathlib.Path, out: pathlib.Path) -> None:
        self._path, changes = scratch / "root", scratch / "changes"
        run("mount", "--mkdir", "-t", "tmpfs", "tmpfs", changes)
        for name in ("upper", "work"):
            (changes / name).mkdir()
        run("mount", "--mkdir", "-t", "overlay", "overlay", self._path, "-o",
            f"lowerdir={INSTALLED},upperdir={changes}/upper,workdir={changes}/work")
        for source, place in (("/proc", "proc"), ("/dev", "dev"), (out, "out"), (INSIDE, "test")):
            run("mount", "--mkdir", "--rbind", source, self._path / place)

    def configure(self, api: Instances) -> None:
        """Uses the manual's configuration."""
        run(OPS / "cinder" / "build-deb", "1.0", self._path / "packages")
        etc = self._path / "etc" / "cinder"
        shutil.copy(api.certificate, etc / "ashlar-ca.pem")
        shutil.copy(api.token_file, etc / "ashlar.token")
        backend = re.findall(r"(?s)```ini\n(.*?)```", PAGE.read_text(encoding="utf-8"))[0]
        (etc / "cinder.conf").write_text(
            (INSIDE / "cinder.conf").read_text(encoding="utf-8")
            + re.sub(r"https://\S+", ",".join(api.urls), backend), encoding="utf-8")

    def start_services(self) -> None:
        self._run("/test/start-services")

    def run_tests(self, only: str) -> None:
        self._run("TEMPEST_CONFIG_DIR=/test", "python3", "/test/run_tests.py", only)

    def _run(self, *command: str) -> None:
        environment = ("PATH=/usr/sbin:/usr/bin", "HOME=/root", "LC_ALL=C.UTF-8",
                       "PYTHONDONTWRITEBYTECODE=1", "PYTHONWARNINGS=ignore")
        if subprocess.call(["chroot", self._path, "env", "-i", *environment, *command],
                           timeout=LIMIT):
            raise Failed(f"'{' '.join(command).strip()}' has failed")
