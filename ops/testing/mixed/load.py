"""Runs clients and operations in the background while a step injects its fault."""

import contextlib
import dataclasses
import functools
import random
import threading
from collections.abc import Callable, Iterator

from . import checks, operations
from .deck import Deck, fork
from .errors import Unavailable
from .image import Image
from .operations import OPERATIONS
from .task import Task
from .volume import Volume
from .world import World

FEWEST_VOLUMES, MOST_VOLUMES = 4, 6
OPERATIONS_AT_ONCE = 2

STEPS: dict[str, Callable[["Step"], None]] = {}


def step(run: Callable[["Step"], None]) -> Callable[["Step"], None]:
    """Registers a fault, or a sequence of faults and operations."""
    STEPS[run.__name__.replace("_", "-")] = run
    return run


def _without_nvme(volumes: list[Volume]) -> list[Volume]:
    return [volume for volume in volumes if not volume.subsystem]


@dataclasses.dataclass
class Step:
    world: World
    rng: random.Random
    number: int
    operations: Deck
    _tasks: int = 0

    def task(self, healed: threading.Event | None = None, kill_commands: bool = False) -> Task:
        self._tasks += 1
        return Task(self.world, self.rng, f"{self.number:03}-{self._tasks:02}-", healed,
                    kill_commands)

    @contextlib.contextmanager
    def load(self, kill_commands: bool = False) -> Iterator[None]:
        """Runs the body under load, then ends all faults and checks the volumes' contents."""
        world, threads = self.world, self.world.threads
        healed, finished = threading.Event(), threading.Event()
        plan, attached = self._plan()
        clients = [world.client(volume, self.rng) for volume in attached]
        background = [threads.start(functools.partial(client.run, lambda: not finished.is_set()))
                      for client in clients]
        background.append(self._start_snapshot_reader(finished))
        threads.wait(lambda: all(client.batches for client in clients), 10)
        running = [threads.start(functools.partial(
            self._operate, name, self.task(healed, kill_commands), volumes))
            for name, volumes in plan]
        threads.sleep(self.rng.uniform(0.3, 1.8) * world.commands.usual_seconds)
        yield
        world.cluster.heal()
        world.journal.note("healed")
        healed.set()
        threads.join(running)
        finished.set()
        threads.join(background)
        checks.check_contents(world, self.rng)
        self.balance_volumes()

    def balance_volumes(self) -> None:
        """Keeps the number of volumes within bounds, deleting the oldest first. The first volume
        is published to the NVMe host, and is never deleted."""
        world = self.world
        volumes = world.shared_volumes()
        world.threads.run_all(
            [functools.partial(operations.delete, self.task(), volume)
             for volume in _without_nvme(volumes)[:max(0, len(volumes) - MOST_VOLUMES)]]
            + [functools.partial(operations.create, self.task(), encrypted=bool(index % 2),
                                 nvme=index == 0)
               for index in range(len(volumes), FEWEST_VOLUMES)])

    def _plan(self) -> tuple[list[tuple[str, list[Volume]]], list[Volume]]:
        """Draws operations with their volumes, and chooses the volumes that get a client."""
        free = self.world.shared_volumes()
        self.rng.shuffle(free)
        plan: dict[str, list[Volume]] = {}
        attached = []
        while len(plan) < OPERATIONS_AT_ONCE and self.operations.peek() not in plan:
            name = self.operations.draw()
            # Exclusive operations delete their volume, or write to it over NBD.
            suitable = _without_nvme(free) if OPERATIONS[name].exclusive else free
            plan[name] = suitable[::-1][:OPERATIONS[name].volumes]
            free = [volume for volume in free if volume not in plan[name]]
            if not OPERATIONS[name].exclusive:
                attached += plan[name]
        free.sort(key=lambda volume: not volume.subsystem)  # the NVMe host is always busy
        attached += free[:max(1, 3 - len(attached))]  # the others stay idle
        self.world.journal.note("  with " + ", ".join(
            " ".join([name, *(volume.name for volume in volumes)])
            for name, volumes in plan.items()), show=True)
        return list(plan.items()), attached

    def _operate(self, name: str, task: Task, volumes: list[Volume]) -> None:
        OPERATIONS[name].run(task, *volumes)
        self.world.journal.count("operations", name)

    def _start_snapshot_reader(self, finished: threading.Event) -> threading.Thread:
        """A snapshot must return correct data or an error, even while it is being deleted."""
        snapshots: list[tuple[str, Image]] = [
            (f"{volume.name}@{name}", image) for volume in self.world.shared_volumes()
            for name, image in volume.snapshots.items()]
        task, rng = self.task(), fork(self.rng)

        def read() -> None:
            while snapshots and not finished.wait(0.7):
                with contextlib.suppress(Unavailable):
                    task.read_snapshot(*rng.choice(snapshots))
        return self.world.threads.start(read)
