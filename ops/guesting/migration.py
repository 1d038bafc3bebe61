"""The scenario in which a guest moves to another qemu process while it writes."""

import contextlib
import json
import pathlib
import socket
import tempfile
from typing import Any

import parts
from attached import scenario
from cluster import Failed, until
from guest import Guest
from stage import Stage

SOURCE, DESTINATION = "server-1", "server-2"
BLOCK_BYTES = 4096
BLOCKS_PER_PHASE = 50
POLL_SECONDS = 0.2
# At the first rate the migration cannot end, because the guest changes its memory faster.
SLOW_BYTES_PER_SECOND, FAST_BYTES_PER_SECOND = 1 << 16, 1 << 30


class Monitor:
    """A connection to qemu's machine protocol (QMP)."""

    def __init__(self, path: pathlib.Path, limit: float) -> None:
        with socket.socket(socket.AF_UNIX) as connection:
            connection.settimeout(limit)
            connection.connect(str(path))
            self._stream = connection.makefile("rw", encoding="utf-8")  # keeps it open
        self.call("qmp_capabilities")

    def call(self, command: str, arguments: dict[str, object] | None = None) -> Any:
        print(json.dumps({"execute": command, "arguments": arguments or {}}),
              file=self._stream, flush=True)
        for reply in map(json.loads, self._stream):  # skips the greeting and events
            if "error" in reply:
                raise Failed(f"qemu refuses {command}: {reply['error']}")
            if "return" in reply:
                return reply["return"]
        raise Failed(f"qemu has exited during {command}")

    def writes(self) -> int:
        return int(self.call("query-blockstats")[0]["stats"]["wr_operations"])

    def migration_status(self) -> str:
        report = self.call("query-migrate")
        if report["status"] == "failed":
            raise Failed(f"the migration has failed: {report}")
        return str(report["status"])

    def close(self) -> None:
        self._stream.close()


@scenario(slow=True)
def migration(stage: Stage) -> None:
    """a guest writes numbered blocks while it is migrated to a qemu that is attached to another
    server, and while the lease follows it"""
    cluster = stage.cluster
    cluster.create(stage.volume, "256MiB")
    with tempfile.TemporaryDirectory() as scratch, contextlib.ExitStack() as stack:
        control, channel = pathlib.Path(scratch, "qmp"), pathlib.Path(scratch, "migration")
        source = stack.enter_context(contextlib.closing(
            start(stage, SOURCE, "-qmp", f"unix:{control},server=on,wait=off")))
        stage.say(f"{source.greeting}, up after {source.boot_seconds:.1f} s")
        if cluster.volume(stage.volume)["coordinator"] != SOURCE:
            cluster.ashlar("volume", "handover", stage.volume, "--to", SOURCE)
        source.do(". /migration.sh && start_writer")
        stage.say(f"{await_blocks(stage, source)} blocks are written through {SOURCE}")

        destination = stack.enter_context(contextlib.closing(
            start(stage, DESTINATION, incoming=channel)))
        with contextlib.closing(Monitor(control, stage.patience)) as monitor:
            stage.say(f"{migrate(stage, monitor, channel)} more during the migration")
        source.close()
        stage.say(f"{await_blocks(stage, destination)} in all after it, through {DESTINATION};"
                  f" {cluster.volume(stage.volume)['coordinator']} holds the lease")

        cluster.ashlar("volume", "handover", stage.volume, "--to", DESTINATION)
        await_blocks(stage, destination)
        if cluster.volume(stage.volume)["coordinator"] != DESTINATION:
            raise Failed(f"{DESTINATION} does not hold the lease after the handover")
        destination.do("stop_writer && ! dmesg | grep 'I/O error'", stage.patience)
        count = int(destination.do("written")[0])
    check_volume(stage, count)
    stage.say(f"after a handover to {DESTINATION}, all {count} blocks are right; no I/O error")


def start(stage: Stage, server: str, *options: str, incoming: pathlib.Path | None = None) -> Guest:
    directory = stage.directory / f"through-{server}"
    directory.mkdir(exist_ok=True)
    option, disk, *device = stage.qemu_disk(server)
    return Guest(directory, extra=[(parts.HERE / "migration.sh", "/migration.sh")],
                 devices=(option, f"{disk},cache.direct=on", *device, *options), incoming=incoming)


def await_blocks(stage: Stage, guest: Guest) -> int:
    """Waits until the guest has written and verified further blocks, and returns their total."""
    def written() -> int:
        return int(guest.do("writer_runs && written")[0])

    goal = written() + BLOCKS_PER_PHASE
    until("the guest continues to write", lambda: written() >= goal, stage.patience, POLL_SECONDS)
    return written()


def migrate(stage: Stage, source: Monitor, channel: pathlib.Path) -> int:
    """Returns the number of writes while the guest's memory was copied."""
    source.call("migrate-set-parameters", {"max-bandwidth": SLOW_BYTES_PER_SECOND})
    source.call("migrate", {"uri": f"unix:{channel}"})
    until("the migration begins", lambda: source.migration_status() == "active", stage.patience)
    before = source.writes()
    until("the guest writes during the migration",
          lambda: source.writes() >= before + BLOCKS_PER_PHASE, stage.patience, POLL_SECONDS)
    source.call("migrate-set-parameters", {"max-bandwidth": FAST_BYTES_PER_SECOND})
    until("the migration ends", lambda: source.migration_status() == "completed", stage.patience)
    return source.writes() - before


def check_volume(stage: Stage, count: int) -> None:
    """Reads the blocks without the guest and qemu."""
    image = stage.directory / "blocks.img"
    stage.cluster.ashlar("volume", "export", stage.volume, image)
    with image.open("rb") as blocks:
        for number in range(count):
            if blocks.read(BLOCK_BYTES) != f"{number:{BLOCK_BYTES - 1}}\n".encode():
                raise Failed(f"block {number} of {image} is wrong")
    image.unlink()
