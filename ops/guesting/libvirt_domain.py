"""The scenarios in which libvirt runs a guest whose disk is a volume behind the relay."""

import contextlib
import json
import pathlib
import re
import tempfile
import time
from collections.abc import Iterator
from typing import Any

from attached import scenario
from cluster import Failed, run, until
from host_mount import ashlar, ports
from libvirt_host import DOMAIN, LIMIT, DomainGuest, Hypervisor, create_domain
from stage import Stage, Writing

VOLUME = "vm1"  # as in the manual
VOLUME_MIB = 128
POLL_SECONDS = 1
# At the first rate, a migration takes more than a minute.
SLOW_MIB_PER_SECOND, FAST_MIB_PER_SECOND = 1, 1024
# Longer than the 30 s for which the hook waits, so that qemu starts without a cluster, too.
OUTAGE_SECONDS = 45


def report(stage: Stage, *words: str) -> Any:
    return json.loads(ashlar(stage, *words, "-o", "json"))


def owners(stage: Stage) -> list[str]:
    publications = report(stage, "volume", "show", VOLUME)["publications"]
    return [row["node"] for row in publications if row.get("owner")]


def await_owners(stage: Stage, when: str, *wanted: Hypervisor) -> None:
    def match() -> bool:
        found = owners(stage)
        return len(found) == len(wanted) and all(host.name in str(found) for host in wanted)

    try:
        until("the owners change", match, stage.patience, POLL_SECONDS)
    except Failed as e:
        raise Failed(f"{when}, the owners are {owners(stage)},"
                     f" and not {[host.name for host in wanted]}") from e


def await_in_sync(stage: Stage) -> None:
    until("all mirrors are in sync",
          lambda: all(row["inSync"] for row in report(stage, "volume", "show", VOLUME)["mirrors"]),
          LIMIT, POLL_SECONDS)


def examine(stage: Stage, name: str, *command: str) -> str:
    """Runs a program on the image of a volume or snapshot."""
    with tempfile.TemporaryDirectory() as scratch:
        image = pathlib.Path(scratch, "image")
        ashlar(stage, "volume", "export", name, image)
        return str(run(*command, image))


@contextlib.contextmanager
def hypervisors(stage: Stage, *names: str) -> Iterator[tuple[pathlib.Path, list[Hypervisor]]]:
    """Creates the volume, and hosts that define the domain. Yields their shared directory, too."""
    with tempfile.TemporaryDirectory() as scratch, contextlib.ExitStack() as stack:
        shared = pathlib.Path(scratch)
        shared.chmod(0o755)  # for qemu's user
        run("mkfs.ext4", "-q", shared / "image", f"{VOLUME_MIB}M")
        ashlar(stage, "volume", "create", VOLUME, "--size", f"{VOLUME_MIB}MiB")
        ashlar(stage, "volume", "import", VOLUME, shared / "image")
        hosts = [Hypervisor(stage, shared, name) for name in names]
        for host in hosts:
            stack.callback(host.cut_power)
            host.boot()
            host.join(report(stage, "machine", "token", "--host", "--volumes", "vm*")["token"])
            host.start_relay()
            host.start_libvirt()
        xml = create_domain(stage, shared, hosts[0])
        for host in hosts:
            host.virsh("define", xml)
        yield shared, hosts


def refuse_second_start(stage: Stage, writing: Writing, owner: Hypervisor,
                        other: Hypervisor) -> None:
    refusal = other.do("sh", "-c", f"! virsh start {DOMAIN} 2>&1").strip()
    if owner.name not in refusal:
        raise Failed(f"the refusal on {other.name} does not name {owner.name}: {refusal}")
    writing.go_on()
    await_owners(stage, "after a refused start", owner)
    stage.say(f"{other.name} cannot start it: {refusal.splitlines()[-1]}")


def survive_faults(stage: Stage, writing: Writing, host: Hypervisor) -> None:
    def say_pause(fault: str) -> None:
        writing.go_on()
        stage.say(f"{fault}: the longest pause is {writing.pause():.2f} s")

    def kill(server: str, fault: str) -> None:
        stage.cluster.kill(server)
        writing.go_on()
        stage.cluster.restart(server)
        await_in_sync(stage)
        say_pause(fault)

    def connected() -> list[str]:
        used = host.relay_ports()
        return [name for name, port in ports(stage).items() if int(port) in used]

    say_pause("without a fault")
    for server in stage.cluster.servers:
        kill(server, f"kill -9 of {server}")
    host.kill_relay()
    host.start_relay()
    say_pause("kill -9 of the relay")
    certificate = host.certificate()
    until("the certificate is renewed", lambda: host.certificate() != certificate,
          LIMIT, POLL_SECONDS)
    for server in until("the relay is connected", connected, stage.patience, POLL_SECONDS):
        kill(server, f"a renewed certificate, and kill -9 of the relay's {server}")
    await_owners(stage, "after the faults", host)


def take_snapshot(stage: Stage, writing: Writing) -> None:
    name = f"{VOLUME}@frozen"
    snapshot, = report(stage, "snapshot", "create", name, "--wait")["snapshots"]
    if snapshot.get("consistency") != "file-system":
        raise Failed(f"the snapshot's consistency is not 'file-system': {snapshot}")
    writing.go_on()
    if "needs_recovery" in examine(stage, name, "dumpe2fs", "-h"):
        raise Failed("the snapshot's file system needs recovery")
    stage.say(f"a snapshot needs no recovery; the longest pause is {writing.pause():.2f} s")


def migrate(stage: Stage, writing: Writing, source: Hypervisor, destination: Hypervisor) -> None:
    command = ("migrate", "--live", DOMAIN, destination.uri,
               "--migrateuri", destination.migration_uri)
    slow = source.start("migration", "virsh", *command, "--bandwidth", SLOW_MIB_PER_SECOND)

    def copies_memory() -> bool:
        if slow.poll() is not None:
            raise Failed(f"the migration has ended early; see {source.name}/migration.log")
        return bool(re.search(r"Memory processed: +[1-9]", source.virsh("domjobinfo", DOMAIN)))

    until("the migration begins", copies_memory, LIMIT, POLL_SECONDS)
    writing.go_on()
    source.virsh("domjobabort", DOMAIN)
    if slow.wait(LIMIT) == 0:
        raise Failed("the aborted migration has succeeded")
    await_owners(stage, "after an aborted migration", source)
    writing.go_on()
    stage.say(f"after an aborted migration, {source.name} is the only owner")

    source.virsh(*command, "--bandwidth", FAST_MIB_PER_SECOND)
    await_owners(stage, "after a migration", destination)
    writing.go_on()
    stage.say(f"after a migration, {destination.name} is the only owner, and the guest writes")


def shut_down(stage: Stage, guest: DomainGuest, writes: str) -> None:
    guest.do("umount /disk")
    guest.power_off()
    await_owners(stage, "after a shutdown")
    examine(stage, VOLUME, "e2fsck", "-f", "-n")
    stage.say(f"{writes}; no I/O error; no owner remains; fsck is clean")


# No command forces a renewal. With the shortest lifetime, there is one every 40 s.
@scenario("--secure", "--certificate-lifetime", "2min", slow=True)
def libvirt(stage: Stage) -> None:
    """libvirt runs a guest that writes through the relay. A second hypervisor cannot start it.
    It outlasts killed servers, a killed relay, a renewal, a frozen snapshot and live migrations"""
    with (hypervisors(stage, "hypervisor-a", "hypervisor-b") as (shared, (first, second)),
          contextlib.closing(DomainGuest(stage, shared)) as guest):
        first.virsh("start", DOMAIN)
        guest.mount()
        writing = Writing(guest, stage.patience)
        await_owners(stage, "after the start", first)
        stage.say(f"the guest writes on {first.name}")
        refuse_second_start(stage, writing, first, second)
        survive_faults(stage, writing, first)
        take_snapshot(stage, writing)
        migrate(stage, writing, first, second)
        shut_down(stage, guest, f"{writing.verify()} files are what was written last")


def cut_power(stage: Stage, host: Hypervisor) -> None:
    """A server treats a replaced log file like a reboot: unflushed writes may be missing."""
    cluster = stage.cluster
    cluster.freeze(*cluster.env["pids"])  # none may react to the end of another
    host.cut_power()
    cluster.kill(*cluster.env["pids"])
    cluster.control("stop")  # waits for their end
    for server in cluster.servers:
        log = pathlib.Path(cluster.env["devices"][server][0], "log")
        run("cp", log, log.with_name("copy"))
        log.with_name("copy").replace(log)


@scenario("--secure", slow=True)
def libvirt_power_cut(stage: Stage) -> None:
    """a hypervisor loses power with the whole cluster, and returns first. Its guest starts without
    a command, and has all synced files"""
    with hypervisors(stage, "hypervisor") as (shared, (host,)):
        host.virsh("autostart", DOMAIN)
        with contextlib.closing(DomainGuest(stage, shared)) as guest:
            host.virsh("start", DOMAIN)
            guest.mount()
            guest.do("use_numbered_files")
            writing = Writing(guest, stage.patience)
            writing.go_on(20)
            cut_power(stage, host)
            with contextlib.suppress(Failed):  # at the end of the guest's output
                while True:
                    writing.one()
        synced = len(writing.times)

        with contextlib.closing(DomainGuest(stage, shared)) as guest:
            host.boot()
            host.start_agent()
            host.start_relay()
            host.start_libvirt()
            time.sleep(OUTAGE_SECONDS)
            stage.cluster.start_all()
            began = time.monotonic()
            guest.mount()
            stage.say(f"the guest has mounted its disk {time.monotonic() - began:.0f} s after the"
                      " cluster's return")
            await_owners(stage, "after the power cut", host)
            guest.do(f"verify_numbered_files {synced}", LIMIT)
            Writing(guest, stage.patience).verify()
            shut_down(stage, guest, f"all {synced} synced files are right")
