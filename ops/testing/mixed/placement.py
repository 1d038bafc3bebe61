"""Operations and steps that move mirrors and leases: maintenance mode, moves and the balancer."""

from . import checks, csi, operations
from .cluster import DEVICE_CLASS, PEERS, SERVERS
from .commands import Json
from .connection import any_server
from .content import MIB
from .errors import Unavailable, Violation
from .load import Step, step
from .operations import operation
from .task import Task
from .volume import Volume

BALLAST_BYTES = 64 * MIB  # a third of a device


@operation(volumes=0)
def maintenance(task: Task) -> None:
    """The server is in maintenance mode during the fault, which may hit any machine."""
    server = task.rng.choice(SERVERS)
    _enter(task, server)
    task.await_healing()
    task.command("server", "maintenance", "exit", server)


@operation()
def move_mirror(task: Task, volume: Volume) -> None:
    """A fault may cancel the move. Then it is repeated from where the mirrors are."""
    order = any_server(task.rng)

    def attempt() -> None:
        commands = task.world.commands
        view = commands.attempt("volume", "show", volume.name)
        held = {mirror["server"]: mirror["id"] for mirror in view["mirrors"]
                if mirror["extent"] == view["extents"][0]["id"]}
        if len(held) == len(SERVERS):
            commands.attempt("volume", "set", volume.name, "--mirrors", 3)
            raise Unavailable(f"{volume.name} has a mirror on every server")
        source = next(server for server in order if server in held)
        target = next(server for server in order if server not in held)
        commands.attempt("mirror", "move", volume.name, "--extent", 0, "--from", source,
                         "--to", target, "--wait")
        if any(mirror["id"] == held[source] for mirror in _show(task, volume)["mirrors"]):
            raise Violation(f"the moved mirror of {volume.name} is still on {source}")
    task.retry(attempt)


@operation(volumes=0)
def drain_device(task: Task) -> None:
    """The drain is undone at a random point. The last device of a class is refused."""
    server, seconds = task.rng.choice(SERVERS), task.rng.uniform(0, 3)
    device = task.world.cluster.device(server)

    def attempt() -> None:
        try:
            task.world.commands.attempt("device", "drain", server, device)
        except Unavailable as failure:
            if "UNPLACEABLE" not in str(failure):
                raise
            task.world.journal.count("outcomes", "device drains refused")
    task.retry(attempt)
    task.await_healing()
    task.world.threads.sleep(seconds)
    task.command("device", "undrain", server, device)


@operation()
def change_class(task: Task, volume: Volume) -> None:
    """Two devices get another class, and the volume must move to them."""
    servers = task.rng.sample(SERVERS, 2)

    def classify(name: str) -> None:
        for server in servers:
            task.command("device", "set-class", server, task.world.cluster.device(server), name)

    classify("hdd")
    task.command("volume", "set", volume.name, "--mirrors", 2, "--device-class", "hdd")
    task.await_healing()
    task.world.threads.require(lambda: _servers_of(_show(task, volume)) == set(servers),
                               f"{volume.name} did not move to the devices of {servers}", 1)
    task.command("volume", "set", volume.name, "--device-class", "any")
    classify(DEVICE_CLASS)


@operation()
def set_min_copies(task: Task, volume: Volume) -> None:
    """Writes may have to wait until the fault ends."""
    task.command("volume", "set", volume.name, "--mirrors", 3,
                 "--min-copies", task.rng.choice([2, 3]))
    task.await_healing()
    task.command("volume", "set", volume.name, "--min-copies", task.rng.choice([0, 1]))


@step
def reboot_in_maintenance(s: Step) -> None:
    """The reboot takes longer than --repair-after. A second server of an extent is refused."""
    world, task = s.world, s.task()
    volume = operations.create(task)
    world.reserved.add(volume.name)
    checks.await_redundancy(world)
    view = _show(task, volume)
    server, second = [mirror["server"] for mirror in view["mirrors"]
                      if mirror["extent"] == view["extents"][0]["id"]][:2]
    world.journal.note(f"  on {server}", show=True)
    _enter(task, server)
    try:
        world.commands.attempt("server", "maintenance", "enter", second, "--allow-no-spare")
        raise Violation(f"{server} and {second} are both in maintenance mode")
    except Unavailable as failure:
        if "CONFLICT" not in str(failure):
            raise Violation(f"not a refusal: {failure}") from None
    for name, shown in checks.show_volumes(world).items():
        if shown.get("coordinator") == server:
            raise Violation(f"{server} is in maintenance mode, but coordinates {name}")
    repair_after = task.query("status")["repairAfterSeconds"]
    task.command("settings", "--repair-after", 1)
    with s.load():
        world.cluster.stop([server])
        world.threads.sleep(4)
        task.command("settings", "--repair-after", repair_after)
        world.cluster.heal()
        task.command("server", "maintenance", "exit", server)
    world.reserved.clear()
    task.verify(volume)
    operations.delete(task, volume)


@step
def keep_last_path(s: Step) -> None:
    """The NVMe host has one path, which a new metadata leader protects. With all its paths, the
    host is back on a rebooted server when that leaves maintenance mode."""
    world, task = s.world, s.task()
    volume = next(one for one in world.shared_volumes() if one.subsystem)
    server = s.rng.choice(SERVERS)
    world.journal.note(f"  on {server}", show=True)
    checks.await_redundancy(world)

    def live_paths() -> set[str]:
        client.flush()  # the host reconnects only while it waits for a reply
        return {path["server"] for path in _show(task, volume)["hostPaths"][0]["paths"]
                if path["state"] == "live"}

    def refused(*words: str) -> bool:
        try:
            world.commands.attempt("server", *words)
        except Unavailable as failure:
            return "last path of NVMe host" in str(failure)
        raise Violation(f"'server {' '.join(words)}' took the host's last path")

    with world.client(volume, s.rng) as client:
        client.attach(server)
        world.threads.require(lambda: live_paths() == {server}, "the one path is not shown", 1)
        world.cluster.kill(PEERS)
        world.cluster.heal()
        world.threads.require(lambda: refused("drain", server), "the drain is not refused", 1)
        world.threads.require(
            lambda: refused("maintenance", "enter", server, "--allow-no-spare"),
            "maintenance mode is not refused", 1)
        client.attach()
        world.threads.require(lambda: live_paths() == set(SERVERS), "not all paths are shown", 1)
        _enter(task, server)
        world.cluster.stop([server])
        world.threads.require(lambda: server not in live_paths(), "a dead path is shown", 1)
        world.cluster.heal()
        world.threads.require(lambda: live_paths() == set(SERVERS), "the path is not back", 1)
        warnings = task.command("server", "maintenance", "exit", server)["problems"]
        if warnings:
            raise Violation(f"the host has all its paths, but there are warnings: {warnings}")


@step
def balance_through_kills(s: Step) -> None:
    """A large volume is written to two servers. One server is killed as the balancer spreads it."""
    world, task = s.world, s.task()
    empty = s.rng.sample(SERVERS, 2)
    task.command("settings", "--balancer", "off")
    for server in empty:
        task.command("server", "maintenance", "enter", server, "--force")
    ballast = operations.create_with(task, BALLAST_BYTES, extent=4 * MIB, mirrors=2, ballast=True)
    world.reserved.add(ballast.name)
    task.fill(ballast)
    task.verify(ballast)
    for server in empty:
        task.command("server", "maintenance", "exit", server)
    victim = s.rng.choice(SERVERS)

    def moved() -> bool:
        return bool(_servers_of(_show(task, ballast)) & set(empty))

    with s.load():
        task.command("settings", "--balancer", "on")
        world.threads.wait(moved, 10)  # an operation may keep the balancer paused
        world.cluster.kill([victim])
    world.threads.require(moved, f"the balancer moved no mirror of {ballast.name}", 1)
    checks.await_redundancy(world)
    task.verify(ballast)
    world.reserved.clear()
    operations.delete(task, ballast)


@step
def follow_owner_through_kills(s: Step) -> None:
    """A volume is published to a server's machine. One server is killed as mirrors move there."""
    world, task = s.world, s.task()
    volume = operations.create_with(task, 16 * MIB, extent=2 * MIB, mirrors=2, ballast=True)
    world.reserved.add(volume.name)
    task.fill(volume)
    victim = s.rng.choice(SERVERS)

    def local_extents(server: str) -> int:
        return sum(mirror["server"] == server for mirror in _show(task, volume)["mirrors"])

    owner = min(SERVERS, key=local_extents)
    before, extents = local_extents(owner), len(_show(task, volume)["extents"])
    world.journal.note(f"  to {owner}, without {victim}", show=True)
    export = task.retry(lambda: csi.publish(world.cluster, world.threads, volume.name, owner))
    repair_after = task.query("status")["repairAfterSeconds"]

    def write_until(count: int) -> None:
        """Mirrors follow only an owner that stays attached, and whose server coordinates."""
        with world.client(volume, s.rng, export) as client:
            client.attach(owner)
            world.commands.attempt("volume", "handover", volume.name, "--to", owner)

            def arrived() -> bool:
                client.write_everywhere()
                client.flush()
                return local_extents(owner) >= count
            world.threads.require(arrived, f"{volume.name} did not follow its owner", 1)

    task.command("settings", "--repair-after", 5)
    task.retry(lambda: write_until(before + 1))
    with s.load():
        world.cluster.kill([victim])
    task.retry(lambda: write_until(extents))
    task.command("settings", "--repair-after", repair_after)
    task.command("volume", "unpublish", volume.name)
    checks.await_redundancy(world)
    task.verify(volume)
    world.reserved.clear()
    operations.delete(task, volume)


def _enter(task: Task, server: str) -> None:
    task.command("server", "maintenance", "enter", server, "--allow-no-spare", "--timeout", "10s")


def _show(task: Task, volume: Volume) -> Json:
    return task.query("volume", "show", volume.name)


def _servers_of(view: Json) -> set[str]:
    return {mirror["server"] for mirror in view["mirrors"]}
