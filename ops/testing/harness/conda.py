"""Installs programs from conda-forge."""

import shutil
import subprocess

from . import TARGET
from .processes import check


class Environment:
    """Pinned packages in a directory of ops/target. The file 'fetched' marks it as complete."""

    def __init__(self, name: str, *packages: str) -> None:
        self._directory, self._packages = TARGET / name, list(packages)
        self._marker = self._directory / "fetched"
        self.bin = self._directory / "bin"

    def is_fetched(self) -> bool:
        return self._marker.exists() and self._marker.read_text().split() == self._packages

    def fetch(self) -> None:
        if self.is_fetched():
            return
        names = ", ".join(self._packages)
        check(shutil.which("micromamba"),
              f"micromamba is missing: install it, to get {names} from conda-forge")
        shutil.rmtree(self._directory, ignore_errors=True)
        command = ["micromamba", "create", "-q", "-y", "-p", str(self._directory),
                   "-c", "conda-forge", *self._packages]
        check(subprocess.call(command) == 0, f"micromamba cannot install {names}")
        self._marker.write_text("\n".join(self._packages))
