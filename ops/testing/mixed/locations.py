"""Makes the devices' block maps outgrow their cache, so that they convert to format 6."""

from .cluster import MAP_CACHE_PAGES, SERVERS
from .connection import any_server
from .content import MIB, SECTOR, content
from .device_log import BLOCK
from .errors import Unavailable, Violation
from .operations import operation
from .task import Task

PAGES = MAP_CACHE_PAGES + 64
TAGGED_FORMAT = 6


@operation(volumes=0)
def outgrow_map_cache(task: Task) -> None:
    """The volume has one block in each map page. It is too large for the model, which omits it."""
    world, name = task.world, task.name("wide")
    blocks = [range(at // SECTOR, (at + BLOCK) // SECTOR) for at in range(0, PAGES * MIB, MIB)]

    def write(tag: int) -> None:
        with world.connect(any_server(task.rng), name) as connection:
            for sectors in blocks:
                connection.write(sectors.start * SECTOR, content(tag, sectors))
            if error := connection.flush():
                raise Unavailable(f"{connection.name}: flush: {error}")

    def read(tag: int) -> None:
        with world.connect(any_server(task.rng), name) as connection:
            for sectors in blocks:
                if connection.read(sectors) != content(tag, sectors):
                    raise Violation(f"{connection.name}: sector {sectors.start} is wrong")

    def converted(server: str) -> bool:
        table = world.cluster.device(server) / "table-a"
        return table.exists() and table.read_bytes()[4] >= TAGGED_FORMAT

    task.command("volume", "create", name, "--size", PAGES * MIB, "--mirrors", len(SERVERS),
                 done_if="ALREADY_EXISTS")
    task.retry(lambda: write(1))
    task.await_healing()
    if not world.has_large_volume:
        world.threads.require(lambda: any(map(converted, SERVERS)), "no device has converted")
    task.retry(lambda: read(1))
    task.retry(lambda: write(2))
    task.retry(lambda: read(2))
    task.command("volume", "delete", name, "--force", "--purge", done_if="NOT_FOUND")
