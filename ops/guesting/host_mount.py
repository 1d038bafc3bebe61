"""The scenarios of a host that joins a secure cluster, and mounts a volume over TLS."""

import contextlib
import json
import pathlib
import re
import tempfile
from collections.abc import Callable, Iterator

import parts
from attach_unit import INSTALL, UNIT, check_kernel_log, disk_with_package
from attached import scenario
from cluster import Failed, run, until
from stage import PAGE, Stage
from systemd_host import LOOPBACK_GATEWAY, Machine, booted, page_blocks

# One command may start three JVMs in the emulated machine.
LIMIT = 600
RELAY = "ashlar-relay.service"

Shell = Callable[[str], str]


def ashlar(stage: Stage, *words: object) -> str:
    return str(stage.cluster.ashlar("--tls", stage.cluster.env["tls"], *words))


def ports(stage: Stage) -> dict[str, str]:
    return {name: uri.rpartition(":")[2] for name, uri in stage.cluster.env["nbd"].items()}


def join(stage: Stage, do: Shell) -> None:
    """The cluster has loopback addresses, so the guest forwards those ports to this machine."""
    agents = re.findall(r"127\.0\.0\.1:(\d+)", ashlar(stage, "machine", "list", "-o", "json"))
    do(r"printf '%s\n' [Service] 'ExecStart=systemd-socket-activate -l 127.0.0.1:%i"
       f" /usr/lib/systemd/systemd-socket-proxyd {LOOPBACK_GATEWAY}:%i' [Unit] Wants=network.target"
       " Before=network.target After=systemd-networkd.service [Install] WantedBy=multi-user.target"
       " >/etc/systemd/system/forward@.service && systemctl enable --now "
       + " ".join(f"forward@{port}" for port in [*agents, *ports(stage).values()]))
    do("useradd --system --user-group ashlar && install -d -o ashlar -g ashlar /var/lib/ashlar"
       " && install -d -g ashlar -m 2750 /etc/ashlar")
    token = ashlar(stage, "machine", "token", "--host", "--volumes", "db*", "-o", "json")
    do(f"ashlar join {json.loads(token)['token']} --name guest")


def fail_over(stage: Stage, do: Shell) -> None:
    def connected() -> str:
        log = do(f"journalctl --sync && journalctl -b -o cat -u {UNIT} -u {RELAY}")
        port = re.findall(r"(?:served by|new connection to) [\d.]+:(\d+)", log)[-1]
        return next(name for name, own in ports(stage).items() if own == port)

    frozen = connected()
    stage.cluster.freeze(frozen)
    do("await_writes")
    stage.cluster.thaw(frozen)
    do(f"systemctl kill --signal KILL {RELAY} && await_writes")
    stage.cluster.kill(connected())
    do("await_writes")
    stage.say("the writer continues through a frozen server, a killed relay and a killed server")


def write_without_free_memory(stage: Stage, do: Shell) -> None:
    do("mkdir /ballast && mount -t tmpfs -o size=100% none /ballast && fallocate -l"
       " $(awk '/MemAvailable/ { print $2 - 32768 }' /proc/meminfo)KiB /ballast/file")
    do("yes | head -c 128M >/srv/db/large && sync /srv/db/large && umount /ballast"
       " && yes | cmp -n 128M - /srv/db/large && await_writes")
    stage.say("it writes four times as much as its available memory")


def owners(stage: Stage) -> list[str]:
    """Returns the exports of the volume's owners."""
    shown = json.loads(ashlar(stage, "volume", "show", "db", "-o", "json"))
    return [row["export"] for row in shown["publications"] if row.get("owner")]


def expect_owners(stage: Stage, when: str, *wanted: str) -> None:
    if (found := owners(stage)) != list(wanted):
        raise Failed(f"{when}, the owners have {found}, and not {wanted}")


def documented_lines() -> list[str]:
    """Returns the command that mounts, its output, the command that unmounts, and its output."""
    block = page_blocks("Mount a volume", {}, PAGE)[0]
    return [line.removeprefix("$ ") for line in block.splitlines()]


def expect(do: Shell, command: str, wanted: str) -> None:
    if wanted not in (printed := do(command)):
        raise Failed(f"'{command}' has printed '{printed}', and not '{wanted}'")


@contextlib.contextmanager
def writing_host(stage: Stage) -> Iterator[tuple[Machine, Shell]]:
    """Boots a guest that joins the cluster, mounts a volume and writes to it."""
    ashlar(stage, "volume", "create", "db", "--size", "256MiB")
    mount, mounted = documented_lines()[:2]
    if mount not in (parts.OPS / "docs/install/install.md").read_text(encoding="utf-8"):
        raise Failed(f"install/install.md does not have the command '{mount}'")
    with (tempfile.TemporaryDirectory() as scratch,
          booted(stage, 1024, [disk_with_package(pathlib.Path(scratch))]) as machine):
        def do(command: str) -> str:
            return machine.host.do(command, LIMIT)

        do(f"{INSTALL} && cp /etc/fstab /etc/fstab.before")
        join(stage, do)
        expect(do, mount, mounted)
        do("systemctl start writer && await_writes")
        stage.say("the host joins, and mounts the volume")
        yield machine, do
        check_kernel_log(do("dmesg"))


@scenario("--secure", slow=True)
def host_mount(stage: Stage) -> None:
    """a guest with systemd joins a secure cluster as a host, and runs 'ashlar mount'. The volume
    is mounted after a reboot, and 'ashlar unmount' leaves nothing behind"""
    mount, mounted, unmount, unmounted = documented_lines()
    with writing_host(stage) as (machine, do):
        do("systemctl stop writer && echo saved >/srv/db/last-write")
        grant, = owners(stage)
        expect(do, mount, mounted)
        expect_owners(stage, "after a repeated mount", grant)
        check_kernel_log(machine.shut_down())
        expect_owners(stage, "after a shutdown")
        machine.boot()
        do("until mountpoint -q /srv/db; do sleep 1; done && grep saved /srv/db/last-write")
        stage.say(f"after a reboot, all {do('verify_files')} synced files are right")

        expect(do, f"(cd /srv/db && ! {unmount})", "stays mounted")
        expect(do, unmount, unmounted)
        do(f"cmp /etc/fstab /etc/fstab.before && ! systemctl is-enabled {UNIT}"
           " && ! test -e /etc/ashlar/attach-db.conf && ! test -e /sys/block/nbd0/backend")
        expect_owners(stage, "after an unmount")
        stage.say("a busy mount stays, and an idle one is removed with its configuration")


@scenario("--secure", slow=True)
def host_owner(stage: Stage) -> None:
    """a host owns its mounted volume. It keeps its grant when its units restart, takes the volume
    again after a power cut, and does not after it was fenced"""
    with writing_host(stage) as (machine, do):
        grant, = owners(stage)
        do(f"systemctl restart {UNIT} {RELAY} && await_writes && systemctl stop writer && sync")
        expect_owners(stage, "after a restart of the units", grant)
        expect(do, "! ashlar attach db --device /dev/nbd1 2>&1", "is in use by nbd0 on machine")
        ashlar(stage, "volume", "rename", "db", "db2")
        expect(do, "! ashlar attach db2 --device /dev/nbd0 2>&1", "nbd0")
        ashlar(stage, "volume", "rename", "db2", "db")
        expect_owners(stage, "after two refused attachments", grant)

        machine.close()
        machine.boot()
        do("until mountpoint -q /srv/db; do sleep 1; done && dmesg -C")
        if owners(stage) in ([], [grant]):
            raise Failed("the host has no new grant after its power cut")
        stage.say(f"after a power cut, all {do('verify_files')} synced files are right")

        ashlar(stage, "release", "db", "--yes")
        do(f"systemctl restart --no-block {UNIT} && until journalctl -b -u {UNIT}"
           " | grep -q 'no server serves.*not published any more'; do sleep 1; done")
        expect_owners(stage, "after a release")
        stage.say("the fenced host does not take the volume again")

        machine.host.do("ashlar unmount /srv/db; ! test -e /etc/ashlar/attach-db.conf"
                        " && ! test -e /sys/block/nbd0/backend && dmesg -C", 2 * LIMIT)
        expect_owners(stage, "after an unmount")
        stage.say("it can unmount the volume")


@scenario("--secure", slow=True)
def host_mount_faults(stage: Stage) -> None:
    """a host writes to a mounted volume over TLS, with little memory and through failures"""
    with writing_host(stage) as (_, do):
        write_without_free_memory(stage, do)
        fail_over(stage, do)
        do("systemctl stop writer && sync && echo 3 >/proc/sys/vm/drop_caches")
        stage.say(f"all {do('verify_files')} synced files are right")


def snapshot(stage: Stage, name: str) -> tuple[str, bool]:
    """Takes one, and returns its consistency, and whether its journal needs to be replayed."""
    taken = json.loads(ashlar(stage, "snapshot", "create", f"db@{name}", "-o", "json"))
    with tempfile.TemporaryDirectory() as scratch:
        ashlar(stage, "volume", "export", f"db@{name}", f"{scratch}/image")
        replays = "needs_recovery" in run("dumpe2fs", "-h", f"{scratch}/image")
        if not replays:
            run("e2fsck", "-f", "-n", f"{scratch}/image")
    return taken["snapshots"][0]["consistency"], replays


def expect_snapshot(stage: Stage, name: str, *wanted: object) -> None:
    if (found := snapshot(stage, name)) != wanted:
        events = [line for line in ashlar(stage, "events").splitlines() if f"db@{name}" in line]
        raise Failed(f"the snapshot '{name}' is {found}, and not {wanted}: {events}")


@scenario("--secure", slow=True)
def host_freeze(stage: Stage) -> None:
    """a host freezes its busy ext4 for a snapshot, and runs the volume's hook. The file system
    thaws although the metadata group and the relay are killed during a freeze"""
    hook = "/etc/ashlar/freeze.d/db"
    with writing_host(stage) as (_, do):
        expect_snapshot(stage, "frozen", "file-system", False)
        ashlar(stage, "volume", "label", "db", "freeze=off")
        expect_snapshot(stage, "unfrozen", "crash", True)
        ashlar(stage, "volume", "label", "db", "freeze-")
        stage.say("only a snapshot without a freeze needs its journal replayed")

        do(f"mkdir /etc/ashlar/freeze.d && printf '%s\\n' '#!/bin/sh' 'echo $1 >>/srv/db/calls'"
           f" 'while [ -e /tmp/wait ]; do sleep 0.1; done' >{hook} && chmod +x {hook}")
        expect_snapshot(stage, "prepared", "application", False)
        expect(do, "paste -s -d , /srv/db/calls", "freeze,thaw")

        # The freeze then lasts until its deadline, because no snapshot can be taken.
        do("touch /tmp/wait && rm /srv/db/calls")
        ashlar(stage, "snapshot", "create", "db@late", "--no-wait")
        do("until [ -e /srv/db/calls ]; do sleep 0.1; done")
        for peer in ("metadata-1", "metadata-2", "metadata-3"):
            stage.cluster.kill(peer)
        do("rm /tmp/wait && while timeout 1 sh -c 'touch /srv/db/probe & wait'; do sleep 0.1; done"
           f" && systemctl kill --signal STOP {RELAY} && sleep 12"
           f" && systemctl kill --signal KILL {RELAY} && await_writes")
        stage.cluster.start_all()
        stage.say("without the metadata group and the relay, the file system thaws by itself")
        # A volume has one freeze at a time, and the interrupted snapshot comes first.
        until("the interrupted snapshot is taken",
              lambda: "planned" not in ashlar(stage, "snapshot", "list", "db"), LIMIT, 1)
        do("await_writes")
        expect_snapshot(stage, "again", "application", False)
        do("systemctl stop writer && sync && dmesg -C")
        stage.say(f"all {do('verify_files')} synced files are right")
