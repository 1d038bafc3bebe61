"""Steps that restore a machine from an old disk image, or run a duplicate of it."""

import contextlib
import functools
import pathlib
import shutil
import signal
from collections.abc import Sequence

from ..harness.processes import run
from . import checks, operations
from .client import Client
from .cluster import DUPLICATE, PEERS, SERVERS
from .errors import Unavailable, Violation
from .load import Step, step

FLUSH_REPORT_SECONDS = 2  # FlushReports.INTERVAL


@step
def roll_back_stopped_server(s: Step) -> None:
    _roll_back_server(s, running=False, device_only=False, others_away=True)


@step
def roll_back_running_server(s: Step) -> None:
    _roll_back_server(s, running=True, device_only=False, others_away=s.rng.random() < 0.5)


@step
def roll_back_device(s: Step) -> None:
    _roll_back_server(s, running=s.rng.random() < 0.5, device_only=True,
                      others_away=s.rng.random() < 0.5)


@step
def roll_back_only_mirror(s: Step) -> None:
    """The volume is not served until an override, and then has the old image's contents."""
    world, cluster, task = s.world, s.world.cluster, s.task()
    volume = operations.create(task, on_one_server=True)
    world.reserved.add(volume.name)
    mirror = task.query("volume", "show", volume.name)["mirrors"][0]
    server, old_content = mirror["server"], volume.image.copy()
    image = _take_image(s, server, running=False)
    cluster.heal()
    task.write(volume)
    checks.stop_redundant_servers(world, [server])
    _restore(image, [cluster.data(server), cluster.device(server)])
    cluster.heal()
    _read_if_served(world.client(volume, s.rng), server)
    task.command("volume", "override", volume.name, "--mirror", mirror["id"],
                 "--reason", "rolled back", "--accept-loss")
    volume.replace(old_content)
    world.reserved.clear()
    checks.check_contents(world, s.rng)
    operations.delete(task, volume)


@step
def roll_back_peer(s: Step) -> None:
    """The peer catches up, or refuses to start and gets an empty directory."""
    cluster, peer = s.world.cluster, s.rng.choice(PEERS)
    s.world.journal.note(f"  on {peer}", show=True)
    with s.load():
        image = _take_image(s, peer, running=s.rng.random() < 0.5)
    with s.load():
        cluster.kill([peer])
        _restore(image, [cluster.data(peer)])
        daemon = cluster.start(peer)
        s.world.threads.require(daemon.ready_or_exited,
                                f"the rolled-back {peer} neither served nor exited")
        if daemon.exited():
            s.world.journal.count("outcomes", "rolled-back peers refused")
            cluster.kill([peer])
            shutil.rmtree(cluster.data(peer))


@step
def duplicate_server(s: Step) -> None:
    """A copy of a running server boots with another address."""
    cluster, server = s.world.cluster, s.rng.choice(SERVERS)
    s.world.journal.note(f"  on {server}", show=True)
    _restore(_take_image(s, server, running=True),
             [cluster.data(DUPLICATE), cluster.device(DUPLICATE)])
    checks.await_redundancy(s.world)  # the original counts as alive again after its pause
    with s.load():
        duplicate = cluster.start(DUPLICATE, identity=server)
        s.world.threads.wait(duplicate.ready_or_exited, 5 + 4 * s.world.commands.usual_seconds)
        if duplicate.ready():
            raise Violation(f"a second process with the identity of the living {server} serves")
        cluster.kill([DUPLICATE])


def _roll_back_server(s: Step, running: bool, device_only: bool, others_away: bool) -> None:
    world, cluster, server = s.world, s.world.cluster, s.rng.choice(SERVERS)
    world.journal.note(f"  on {server}{', the others away' * others_away}", show=True)
    with s.load():
        image = _take_image(s, server, running)
    checks.await_redundancy(world)
    world.threads.run_all([functools.partial(s.task().write, volume)
                           for volume in world.shared_volumes()])
    if running:  # only the flushed positions in the metadata reveal that such an image is stale
        world.threads.sleep(2 * FLUSH_REPORT_SECONDS + world.commands.usual_seconds)
    checks.stop_redundant_servers(world, [server], s.rng.choice([signal.SIGTERM, signal.SIGKILL]))
    if others_away:
        cluster.stop([other for other in SERVERS if other != server])
    _restore(image, [cluster.device(server)] + ([] if device_only else [cluster.data(server)]))
    world.threads.require(cluster.start(server).ready_or_exited,
                          f"the rolled-back {server} did not start")
    world.threads.run_all([functools.partial(_read_if_served, world.client(volume, s.rng), server)
                           for volume in world.shared_volumes()])
    cluster.heal()
    checks.check_contents(world, s.rng)


def _read_if_served(client: Client, server: str) -> None:
    with client, contextlib.suppress(Unavailable):
        client.attach(server, timeout=5)
        client.read_everything()


def _take_image(s: Step, machine: str, running: bool) -> pathlib.Path:
    image = s.world.cluster.take_image(machine, running)
    s.world.journal.note(f"took an image of the {'running' if running else 'stopped'} {machine}")
    return image


def _restore(image: pathlib.Path, directories: Sequence[pathlib.Path]) -> None:
    for directory in directories:
        if directory.exists():
            shutil.rmtree(directory)
        run("cp", "-a", image / directory.name, directory)
        run("sync", "--file-system", directory)
    shutil.rmtree(image)
