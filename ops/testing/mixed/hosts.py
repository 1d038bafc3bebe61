"""An operation that enrols a host, and removes it while it is attached."""

from ..harness.sites import Credentials
from . import operations
from .client import Client
from .connection import Connection, any_server
from .deck import fork
from .errors import Unavailable, Violation
from .operations import operation
from .task import Task
from .volume import Volume


@operation(exclusive=True, needs_tls=True)
def enrol_and_remove_host(task: Task, volume: Volume) -> None:
    """The host can use only its own volume, and only until it is removed."""
    world, name = task.world, task.name("host")
    host, token = Credentials(world.scratch / name), world.scratch / f"{name}.token"
    token.touch(0o600)
    with world.authority:
        created = task.command("machine", "token", "--host", "--volumes", volume.name)
        token.write_text(created["token"])
        task.command("machine", "adopt", host.tls, "--name", name, "--token-file", token)
        agent = world.cluster.spawn_agent(host)
    other = operations.create(task)
    with (agent,
          Client(volume, host, world.journal, fork(task.rng)) as client):
        task.retry(client.write_everywhere, client.detach)
        _require_refusal(task, host, other, "a host that has no right to it")
        _require_refusal(task, Credentials(), volume, "a client without TLS")
        task.command("machine", "remove", name, done_if="NOT_FOUND")
        task.await_healing()
        world.threads.require(lambda: not _can_read(client), f"the removed {name} stays attached")
        client.detach()
        world.threads.require(lambda: not _can_read(client), f"the removed {name} attaches again")
    task.verify(volume)


def _can_read(client: Client) -> bool:
    try:
        client.read_everything()
        return True
    except Unavailable:
        return False


def _require_refusal(task: Task, credentials: Credentials, volume: Volume, who: str) -> None:
    try:
        Connection(credentials, any_server(task.rng), volume.name, timeout=5).close()
    except Unavailable:
        return
    raise Violation(f"{volume.name} is served to {who}")
