"""Steps whose faults last, so that the reported health can be compared with what clients get."""

import dataclasses
import functools
import itertools
import random
import time
from collections.abc import Callable, Sequence

from . import checks, faults, operations
from .cluster import DAEMONS, PEERS, SERVERS
from .commands import Json
from .content import MIB, SECTOR
from .errors import Unavailable, Violation
from .load import Step, step
from .task import Task
from .volume import Volume

SETTLED_SECONDS = 6  # longer than a session, and than the delay before a peer counts as down
PROBE_SECONDS = 15  # longer than a server searches for a coordinator
ROUNDS = 3  # a claim is false if it stays the same, and is refuted this often
NOT_YET_KNOWN = {"unreported", "writes-unreported"}

Conditions = dict[str, Json]


@dataclasses.dataclass
class _Site:
    """The faults that a step has injected."""

    step: Step
    task: Task
    down: set[str] = dataclasses.field(default_factory=set)
    keyless: set[str] = dataclasses.field(default_factory=set)
    lost_power: bool = False
    full: bool = False

    def note(self, text: str) -> None:
        self.step.world.journal.note(f"  {text}", show=True)

    def live(self, machines: Sequence[str] = SERVERS) -> list[str]:
        return [name for name in machines if name not in self.down]

    def kill(self, machines: Sequence[str]) -> None:
        self.note(f"killed: {' '.join(machines)}")
        self.step.world.cluster.kill(machines)
        self.down |= set(machines)

    def start(self, machines: Sequence[str]) -> None:
        cluster = self.step.world.cluster
        cluster.await_ready({name: cluster.start(name, with_keys=name not in self.keyless)
                             for name in machines})

    def cut_power(self, machines: Sequence[str], dead: Sequence[str]) -> None:
        self.note(f"lost power: {' '.join(machines)}; stay dead: {' '.join(dead)}")
        self.step.world.expect_power_cut()
        self.step.world.cluster.cut_power(machines)
        self.lost_power = True
        self.down |= set(dead)
        self.start([name for name in machines if name not in dead])

    def volumes(self) -> list[Volume]:
        return [volume for volume in self.step.world.shared_volumes() if not volume.subsystem]

    def heal(self) -> None:
        world = self.step.world
        world.cluster.stop([name for name in self.live() if name in self.keyless])
        world.cluster.heal()
        if self.full:
            self.task.command("volume", "delete", "filler", "--force", "--purge",
                              done_if="NOT_FOUND")
        checks.await_redundancy(world)
        checks.check_contents(world, self.step.rng)
        self.step.balance_volumes()


@step
def health_under_lasting_faults(s: Step) -> None:
    """Clones, encryption, a minimum of copies, full devices, power cuts and a lost peer."""
    site = _prepare(s)
    site.keyless = set(s.rng.sample(SERVERS, s.rng.choice([0, 2, 3, 4])))
    site.note(f"without the master key: {' '.join(sorted(site.keyless))}")
    s.world.cluster.stop(sorted(site.keyless))
    site.start(sorted(site.keyless))
    _settle(site)
    if s.rng.random() < 0.4:
        site.note("two devices are full")
        faults.fill_two_devices(site.task, s.rng.choice(SERVERS), spare=0)
        site.full = True
    if s.rng.random() < 0.5:
        site.kill([s.rng.choice(PEERS)])
    if s.rng.random() < 0.6:
        cut = s.rng.sample(SERVERS, s.rng.choice([2, 3, 4]))
        site.cut_power(cut, dead=cut[:s.rng.randrange(2)])
    if s.rng.random() < 0.5:  # otherwise no probe has caused a takeover before the failures
        _compare(site)
    _fail_worst_servers(site)
    _compare(site)
    site.heal()


@step
def resume_after_power_cut(s: Step) -> None:
    """The site loses power, and a server stays dead. No flushed write may be lost."""
    site = _prepare(s)
    dead = s.rng.choice(SERVERS)
    site.task.require_refusal("resume", "--without", dead, "--accept-loss", reason="is alive")
    site.cut_power(DAEMONS, dead=[dead])
    waiting = {name for name, condition in _compare(site).items()
               if "power-loss" in condition["causes"]}
    listed = {row["name"] for row in s.world.commands.report("resume")["volumes"]}
    if not waiting or not waiting <= listed:
        raise Violation(f"{sorted(waiting)} wait, but 'resume' lists {sorted(listed)}")
    if not s.world.commands.report("resume", "--without", dead, "--accept-loss")["done"]:
        raise Violation("'resume' did not resume the volumes")
    for name, condition in _compare(site).items():
        if "power-loss" in condition["causes"]:
            raise Violation(f"{name} still waits after 'resume': {condition}")
    site.heal()


@step
def leave_one_copy(s: Step) -> None:
    """The last mirror serves reads, but takes a write only if the operator accepts one copy."""
    world, task = s.world, s.task()
    volume = operations.create_with(task, MIB, MIB, mirrors=len(SERVERS))
    task.write(volume)
    checks.await_redundancy(world)
    survivor, *others = s.rng.sample(SERVERS, len(SERVERS))
    _Site(s, task).kill(others)
    with world.client(volume, s.rng) as client:
        def read() -> None:
            client.attach(survivor, timeout=PROBE_SECONDS)
            client.read_everything()
        task.retry(read)
        try:
            client.write_mebibytes([0], skip=MIB - SECTOR)
            raise Violation(f"a write to {volume.name} was acknowledged with one copy")
        except Unavailable as failure:
            world.journal.note(f"with one copy: {failure}")
    task.command("volume", "set", volume.name, "--min-copies", 1)
    task.write(volume)
    world.cluster.heal()
    checks.await_redundancy(world)
    checks.check_contents(world, s.rng)
    operations.delete(task, volume)


def _prepare(s: Step) -> _Site:
    """Adds a clone with more mirrors than its parent, and an encrypted volume on every server."""
    task = s.task()
    parent = operations.create_with(task, 2 * MIB, MIB, mirrors=2)
    task.write(parent)
    clone = task.name("v")
    source = operations.snapshot(task, parent)
    task.command("snapshot", "clone", f"{parent.name}@{source}", clone, "--mirrors", 3,
                 done_if="ALREADY_EXISTS")
    task.write(task.add(clone, parent.snapshots[source].copy(parent.size), encrypted=False))
    secret = operations.create_with(task, MIB, MIB, mirrors=len(SERVERS), encrypted=True)
    task.command("volume", "set", secret.name, "--min-copies", s.rng.choice([1, 2, 3]))
    task.write(secret)
    checks.await_redundancy(s.world)
    return _Site(s, task)


def _settle(site: _Site) -> Conditions:
    """Returns the conditions when they are complete, and have stopped changing."""
    last: Conditions = {}
    since = time.monotonic()
    for _ in site.step.world.threads.poll(interval=1):
        now = {row["name"]: row["condition"]
               for row in site.task.query("volume", "list")["volumes"]}
        if now != last or any(NOT_YET_KNOWN & set(one["causes"]) for one in now.values()):
            last, since = now, time.monotonic()
        elif (time.monotonic() - since > SETTLED_SECONDS
              and site.task.query("status")["serversAlive"] == len(site.live())):
            return now
    raise Violation(f"health does not settle: {last}")


def _probe(site: _Site, volume: Volume, claimed: Json) -> tuple[bool, bool]:
    """Returns whether a client can read the volume, and whether it can write it. What is claimed
    to work gets more time."""
    rng = random.Random(f"{site.step.number} {volume.name} {sorted(site.down)}")
    servers = rng.sample(site.live(), len(site.live()))
    # A server without the key finds only those key holders that have a mirror.
    servers.sort(key=lambda server: volume.encrypted and server in site.keyless)
    # A clone that is overwritten completely would work without its parent. Only whole mebibytes
    # are certain to fail on a full device.
    is_clone = site.task.query("volume", "show", volume.name).get("origin")
    skip = MIB // 8 if is_clone and "device-full" not in claimed.get("causes", ()) else 0
    with site.step.world.client(volume, rng) as client:
        def works(claim: str, *actions: Callable[[], object]) -> bool:
            try:
                client.attach(servers[0], timeout=60 if claim == "yes" else PROBE_SECONDS)
                for action in actions:
                    action()
                return True
            except Unavailable as failure:
                site.step.world.journal.note(f"probe: {failure}")
                return False
        read = works(claimed["readable"], client.read_everything)
        return read, read and works(
            claimed["writable"], lambda: client.write_mebibytes(range(0, volume.size, MIB), skip),
            client.flush)


def _agrees(claim: str, works: bool) -> bool:
    return claim == "unknown" or (claim == "yes") == works


def _compare(site: _Site) -> Conditions:
    """Each volume is readable and writable exactly if it is called so, and for a true reason."""
    world = site.step.world
    refuted: dict[str, list[Json]] = {}
    open_volumes = site.volumes()
    while open_volumes:
        conditions = _settle(site)
        site.note("health: " + ", ".join(
            f"{name} {'+'.join(one['causes']) or one.get('toleratedFailures')}"
            for name, one in sorted(conditions.items())))

        def check(volume: Volume) -> None:
            claimed = conditions[volume.name]
            read, written = _probe(site, volume, claimed)
            if _agrees(claimed["readable"], read) and _agrees(claimed["writable"], written):
                _check_causes(site, volume, claimed)
                open_volumes.remove(volume)
                world.journal.count("outcomes", "health claims confirmed")
            elif refuted.setdefault(volume.name, []).count(claimed) == ROUNDS - 1:
                raise Violation(f"{volume.name} is called {claimed}, but a client finds: "
                                f"read {read}, written {written}")
            else:
                refuted[volume.name].append(claimed)
        world.threads.run_all([functools.partial(check, volume) for volume in open_volumes])
    _check_problems(site, conditions)
    return conditions


def _check_causes(site: _Site, volume: Volume, claimed: Json) -> None:
    """A cause must have been injected, and 'explain' must show the volume as in trouble."""
    missing = len(site.live()) < len(SERVERS)
    injected = {"no-mirror": missing, "no-parent": missing, "parent-stale": missing,
                "parent-overridden": True, "power-loss": missing and site.lost_power,
                "no-key": volume.encrypted and set(site.live()) <= site.keyless,
                "too-few-copies": missing or site.lost_power, "device-full": site.full}
    for cause in claimed["causes"]:
        if not injected.get(cause):
            raise Violation(f"{volume.name} has the cause {cause}, but no such fault exists")
    if "no" in (claimed["readable"], claimed["writable"]):
        found = site.task.query("explain", volume.name)["explanations"][0]
        if found["urgency"] not in ("STOPPED", "AT_RISK") or not found["findings"]:
            raise Violation(f"{volume.name} is called {claimed}, but explain says {found}")


def _check_problems(site: _Site, conditions: Conditions) -> None:
    kinds = {row["kind"] for row in site.task.query("status")["problems"]}
    causes = {cause for one in conditions.values() for cause in one["causes"]}
    expected = {"peer-down": len(site.live(PEERS)) < len(PEERS),
                "key-missing": bool(site.keyless & set(site.live())),
                "unavailable": bool(causes & {"no-mirror", "no-parent", "no-key", "power-loss"})}
    for kind, present in expected.items():
        if present and kind not in kinds:
            raise Violation(f"the status has no problem '{kind}', only {sorted(kinds)}")


def _fail_worst_servers(site: _Site) -> None:
    """Fails as many servers as a volume claims to survive, chosen to hurt it most."""
    conditions = _settle(site)
    robust = [volume for volume in site.volumes()
              if conditions[volume.name].get("toleratedFailures")]
    if not robust:
        return
    volume = site.step.rng.choice(robust[-3:])  # preferably those that this step has made
    claimed = conditions[volume.name]
    needs = _needs(site, volume.name)
    if volume.encrypted:
        needs.append(set(site.live()) - site.keyless)
    site.kill(min(itertools.combinations(site.live(), claimed["toleratedFailures"]),
                  key=lambda failed: min(len(need - set(failed)) for need in needs)))
    _settle(site)
    writes = claimed.get("toleratedFailuresForWrites") == claimed["toleratedFailures"]
    read, written = _probe(site, volume, {"readable": "yes", "writable": "yes" if writes else "no"})
    if not read or (writes and not written and not site.full):  # the probe itself takes space
        raise Violation(f"{volume.name} was called {claimed}, but without {sorted(site.down)} a "
                        f"client finds: read {read}, written {written}")
    site.step.world.journal.count("outcomes", "tolerance claims confirmed")


def _needs(site: _Site, name: str) -> list[set[str]]:
    """The live servers with an in-sync mirror, for each extent of a volume and of its parent."""
    view = site.task.query("volume", "show", name)
    needs = [{row["server"] for row in view["mirrors"]
              if row["extent"] == extent["id"] and row["inSync"]} - site.down
             for extent in view["extents"]]
    parent = (view.get("origin") or "").partition("@")[0]
    return needs + (_needs(site, parent) if parent in site.step.world.volumes else [])
