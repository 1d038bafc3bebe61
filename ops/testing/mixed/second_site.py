"""A second cluster of one server, without faults, beside the cluster under test."""

import contextlib
import itertools
import subprocess
from collections.abc import Iterator, Sequence

from ..harness.daemons import AGENT_PORT, API_PORT, LOCAL_METADATA, LOOPBACK, local_arguments
from ..harness.sites import Credentials, Site
from .commands import Commands, Json
from .content import MIB, SECTOR
from .errors import Unavailable
from .image import Image
from .task import Task

TAGS = itertools.count(1 << 30)  # above those of the clients
_API, _MAIN_API = API_PORT + 1, API_PORT + 2


class SecondSite:
    def __init__(self, task: Task) -> None:
        self._task, world = task, task.world
        self.name = task.name("site")  # each cluster's name for the other, and that of the group
        self._home, main = world.scratch / self.name, world.cluster.site
        self._site = Site(main.launcher, LOCAL_METADATA, main.tls and self._home / "member")
        self._credentials = Credentials(main.tls and self._home / "host")
        self.commands = Commands(self._site, world.journal, world.threads)

    @contextlib.contextmanager
    def running_alone(self) -> Iterator[contextlib.ExitStack]:
        cluster, site = self._task.world.cluster, self._site
        self._home.mkdir()
        site.create_authority(AGENT_PORT + 1)
        peer, server = local_arguments(self._home, 1024 * MIB)
        daemons: list[Sequence[object]] = [
            peer, [*server, *site.server_options(), "--master-key", cluster.key_files[1]],
            ["runner"]]
        with contextlib.ExitStack() as stack:
            for words in daemons:
                stack.push(cluster.spawn("site", *words, site=site))
            if self._credentials.tls:
                stack.push(cluster.spawn("site", "agent", site=site))
                cluster.enrol_host(site, self._credentials.tls)
            yield stack

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        """Connects the clusters. Also runs an API instance and a runner for the one under test."""
        world, site = self._task.world, self._site
        cluster, keys = world.cluster, world.cluster.key_files
        with self.running_alone() as stack:
            stack.push(cluster.spawn("site", *site.api_arguments(_API), site=site))
            stack.push(cluster.spawn("site", *cluster.site.api_arguments(_MAIN_API)))
            stack.push(cluster.spawn("site", "runner", "--name", self.name))
            for issuer, user, api, key in ((world.commands, self.commands, _MAIN_API, keys[1]),
                                           (self.commands, world.commands, _API, keys[0])):
                token = self._home / f"{api}.token"
                token.write_text(issuer.require("token", "create", self.name, "--role",
                                                "replication", "--remote", self.name)["secret"])
                user.require("remote", "add", self.name, *issuer.site.remote_options(api),
                             "--mirrors", 1, "--token-file", token, "--master-key", key,
                             "--keep", 2)
            yield
            world.commands.require("remote", "remove", self.name)

    def replication(self, verb: str, *words: object) -> Json:
        return self.commands.require("replication", verb, self.name, *words)

    def write(self, volume: str, image: Image, sectors: range, tag: int) -> None:
        image.put(sectors, tag)
        file = self._home / "payload"
        file.write_bytes(image.render(sectors))
        request = f"write -s {file} {sectors.start * SECTOR} {len(sectors) * SECTOR}"
        self._run(*self._credentials.qemu_io(LOOPBACK, volume, request))

    def read(self, export: str) -> bytes:
        return self._run("nbdcopy", self._credentials.nbd_uri(LOOPBACK, export), "-")

    def _run(self, *command: str) -> bytes:
        def attempt() -> bytes:
            done = subprocess.run(command, capture_output=True, timeout=120)
            if done.returncode:
                raise Unavailable(done.stderr.decode())
            return done.stdout
        return self._task.retry(attempt)
