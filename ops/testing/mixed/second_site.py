"""A second cluster of one server, without faults, that replicates with the cluster under test."""

import contextlib
import subprocess
from collections.abc import Iterator

from ..harness.daemons import API_PORT, LOCAL_METADATA, LOCAL_NBD, LOOPBACK, local_arguments
from .commands import Commands, Json
from .content import MIB, SECTOR
from .errors import Unavailable
from .image import Image
from .task import Task

_API, _MAIN_API = (f"{LOOPBACK}:{API_PORT + offset}" for offset in (1, 2))


class SecondSite:
    def __init__(self, task: Task) -> None:
        self._task, world = task, task.world
        self.name = task.name("site")  # each cluster's name for the other, and that of the group
        self.commands = Commands(world.cluster.launcher, world.journal, world.threads,
                                 LOCAL_METADATA)

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        """Also runs an API instance and a runner for the cluster under test."""
        world = self._task.world
        home, keys = world.scratch / self.name, world.cluster.key_files
        home.mkdir()
        peer, server = local_arguments(home, 1024 * MIB)
        daemons: list[list[object]] = [
            peer, [*server, "--master-key", keys[1]], ["api", "--listen", _API], ["runner"]]
        with contextlib.ExitStack() as stack:
            for words in daemons:
                stack.push(world.cluster.spawn("site", *words, metadata=LOCAL_METADATA))
            stack.push(world.cluster.spawn("site", "api", "--listen", _MAIN_API))
            stack.push(world.cluster.spawn("site", "runner", "--name", self.name))
            for issuer, user, api, key in ((world.commands, self.commands, _MAIN_API, keys[1]),
                                           (self.commands, world.commands, _API, keys[0])):
                token = home / api
                token.write_text(issuer.require("token", "create", self.name, "--role",
                                                "replication", "--remote", self.name)["secret"])
                user.require("remote", "add", self.name, "--url", f"http://{api}", "--mirrors", 1,
                             "--token-file", token, "--master-key", key, "--keep", 2)
            yield
            world.commands.require("remote", "remove", self.name)

    def replication(self, verb: str, *words: object) -> Json:
        return self.commands.require("replication", verb, self.name, *words)

    def write(self, volume: str, image: Image, sectors: range, tag: int) -> None:
        image.put(sectors, tag)
        file = self._task.world.scratch / self.name / "payload"
        file.write_bytes(image.render(sectors))
        request = f"write -s {file} {sectors.start * SECTOR} {len(sectors) * SECTOR}"
        self._run("qemu-io", "-f", "raw", "-c", request, f"{LOCAL_NBD}/{volume}")

    def read(self, export: str) -> bytes:
        return self._run("nbdcopy", f"{LOCAL_NBD}/{export}", "-")

    def _run(self, *command: str) -> bytes:
        def attempt() -> bytes:
            done = subprocess.run(command, capture_output=True, timeout=120)
            if done.returncode:
                raise Unavailable(done.stderr.decode())
            return done.stdout
        return self._task.retry(attempt)
