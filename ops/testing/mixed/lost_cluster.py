"""A step in which the cluster restores the volumes of a lost one, and takes over its backups."""

import contextlib

from . import faults, operations, runner
from .cluster import SERVERS
from .content import MIB, SECTOR
from .errors import Unavailable, Violation
from .image import Image
from .load import Step, step
from .second_site import TAGS, SecondSite
from .task import Task
from .volume import Volume

VOLUME_BYTES = 4 * MIB


@step
def restore_lost_cluster(s: Step) -> None:
    task, world = s.task(), s.world
    store = task.name("v")  # also the prefix of the volumes, which the API's token restricts
    path = world.scratch / store
    path.mkdir()
    images = _lose_cluster(task, store)

    restore = ("backup", "restore-all", "--prefix", store, "--mirrors", 2, "--store", path)
    with s.load():
        world.cluster.kill(faults.choose(s, SERVERS, 1))
        for seconds in (s.rng.uniform(1, 2) * world.commands.usual_seconds, None):
            with contextlib.suppress(Unavailable):
                world.commands.attempt(*restore, kill_after=seconds)
    task.command(*restore)
    found = {row["name"] for row in task.query("volume", "list")["volumes"]
             if row["name"].startswith(store)}
    if found != set(images):
        raise Violation(f"restore-all gave {sorted(found)}, and not {sorted(images)}")
    volumes = [Volume(name, image, False) for name, image in images.items()]
    for volume in volumes:
        task.verify(volume)

    with runner.running(world.cluster, world.threads, task.name("runner")):
        _continue_backups(s, task, store, volumes)
        _find_rot(s, task, store, volumes[0])
    task.command("backup", "unschedule", ",".join(images), done_if="NOT_FOUND")
    for volume in volumes:
        world.volumes[volume.name] = volume
        operations.delete(task, volume)


def _lose_cluster(task: Task, store: str) -> dict[str, Image]:
    """Returns the volumes that a restore must give: those of the last common instant."""
    site, where = SecondSite(task), ("--store", task.world.scratch / store)
    run = site.commands.require
    data, log, scratch, journal = (f"{store}-{name}" for name in ("data", "log", "tmp", "journal"))
    images = {name: Image(VOLUME_BYTES) for name in (data, log, scratch)}
    with site.running_alone():
        for name, image in images.items():
            run("volume", "create", name, "--size", VOLUME_BYTES, "--mirrors", 1)
            site.write(name, image, range(8, 2 * MIB // SECTOR), next(TAGS))
        run("backup", "schedule", f"{data},{log}", "--every", "1w", "--keep", 1, *where)
        run("backup", "run", data)
        run("backup", "create", scratch, *where)
        run("volume", "delete", scratch, "--force")
        run("volume", "rename", log, journal)
        site.write(data, images[data].copy(), range(64), next(TAGS))
        run("backup", "create", data, *where)
    return {data: images[data], journal: images[log]}


def _continue_backups(s: Step, task: Task, store: str, volumes: list[Volume]) -> None:
    """The restored schedule runs during a fault, and prunes the lost cluster's scheduled backup."""
    def names() -> set[str]:
        rows = task.query("backup", "list", first.name, "--store", s.world.scratch / store)
        return {row["name"] for row in rows["backups"]}

    first = volumes[0]
    inherited = min(names())
    for volume in volumes:
        task.write(volume)
    task.command("backup", "run", first.name, "--no-wait")
    faults.kill_peers(s)
    task.command("backup", "run", first.name)
    if inherited in names():
        raise Violation(f"the retention of the restored schedule spares {first.name}@{inherited}")
    for volume in volumes:
        operations.check_backup(task, volume, volume.name, volume.image.copy(), store)


def _find_rot(s: Step, task: Task, store: str, volume: Volume) -> None:
    """The verification finds flipped bits during a fault, and no later backup builds on them."""
    def is_damaged() -> bool:
        return any(problem["kind"] == "backup-damaged"
                   for problem in s.world.commands.report("status")["problems"])

    path = s.world.scratch / store
    for pack in (path / volume.name / "packs").glob("*-data-*"):
        pack.write_bytes(bytes(byte ^ (at % 4096 == 99)
                               for at, byte in enumerate(pack.read_bytes())))
    task.command("store", "verification", path, "--every", "5min")
    faults.freeze_peers(s)
    s.world.threads.require(is_damaged, "the verification finds no damage", 1)
    task.command("backup", "create", volume.name, "--store", path)
    operations.check_backup(task, volume, volume.name, volume.image.copy(), store)
    for row in s.world.commands.report("backup", "verify", volume.name, "--store", path)["backups"]:
        if row["damage"]:
            task.command("backup", "delete", f"{volume.name}@{row['name']}", "--yes",
                         "--store", path, done_if="NOT_FOUND")
    s.world.threads.require(lambda: not is_damaged(), "the deleted backups stay a problem", 1)
