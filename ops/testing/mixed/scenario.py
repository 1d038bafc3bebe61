"""A whole run: steps from a shuffled deck, then the final checks."""

import contextlib
import itertools
import random
import time
from collections.abc import Sequence

from ..harness.processes import Failed
from . import (api_operations, checks, composites, csi_operations,  # noqa: F401 - they register
               damage, defragmentation, failover, faults, health, hosts, lost_cluster, placement,
               replication, rewrites, rollbacks, security, sources, space)
from .client import REQUESTS
from .deck import Deck
from .large import LargeVolume
from .load import STEPS, Step
from .locations import outgrow_map_cache
from .operations import OPERATIONS
from .task import Task
from .world import World

STEP_NAMES, OPERATION_NAMES = sorted(STEPS), sorted(OPERATIONS)
TLS_OPERATIONS = {name for name, operation in OPERATIONS.items() if operation.needs_tls}
SHORT_STEPS = ["cut-power-of-some", "freeze-servers", "kill-commands", "kill-peers", "kill-servers",
               "partition-cluster", "stop-daemons"]
LARGE_STEPS = sorted([*SHORT_STEPS, "cut-power-of-all", "hang-disks", "partition-servers"])


def run(world: World, seed: int, minutes: float, step_names: Sequence[str],
        operation_names: Sequence[str], partial: bool, repeat_steps: bool) -> None:
    """Operations that are left after the last step run in SHORT_STEPS, unless the given steps may
    be repeated and do run operations."""
    end = time.monotonic() + 60 * minutes
    steps = Deck(step_names, random.Random(f"{seed} steps"))
    short_steps = Deck(SHORT_STEPS, random.Random(f"{seed} short steps"))
    operations = Deck(operation_names, random.Random(f"{seed} operations"))
    world.create()
    Step(world, random.Random(f"{seed} 0"), 0, operations).balance_volumes()
    if random.Random(f"{seed} {list(step_names)}").randrange(2):  # the steps meet both formats
        outgrow_map_cache(Task(world, random.Random(f"{seed} format"), "0"))
    large = None
    if world.has_large_volume:
        large = LargeVolume(Task(world, random.Random(f"{seed} large"), "large"))
        large.format()
    for number in itertools.count(1):
        use_short = (steps.all_drawn and not operations.all_drawn
                     and not (repeat_steps and operations.drawn))
        repeat_steps &= not use_short
        name = (short_steps if use_short else steps).draw()
        world.journal.note(f"step {number}: {name}", show=True)
        with large.in_use() if large else contextlib.nullcontext():
            STEPS[name](Step(world, random.Random(f"{seed} {number}"), number, operations))
        world.journal.count("steps", name)
        if number % 4 == 0:
            checks.check_lists(world)
        if time.monotonic() >= end and (partial or steps.all_drawn and operations.all_drawn):
            break
    world.journal.note("final checks", show=True)
    checks.check_lists(world)
    checks.await_redundancy(world)
    checks.check_contents(world, random.Random(f"{seed} end"))
    if large:
        large.check_backup()
    checks.check_devices(world)
    if large:
        large.check_devices()
    expected = {"steps": sorted(steps.drawn) if partial else step_names,
                "operations": sorted(operations.drawn) if partial else operation_names,
                "requests": ["write", "flush", "read"] if partial else REQUESTS,
                "outcomes": ["NVMe commands completed", "API requests done"]}
    missed = [name for group, names in expected.items() for name in names
              if not world.journal.counts[group, name]]
    if missed:
        raise Failed(f"not reached: {', '.join(missed)}")
