"""The workloads of ops/bench/uncached, and the data that they run on."""

import dataclasses
import sys
import time

from rig import output_of
from systems import COPIES, Ashlar, Job, System

KIB, MIB, GIB = 1 << 10, 1 << 20, 1 << 30
BLOCK = 4 * KIB
SMALL_VOLUMES, SMALL_BYTES = 16, 32 * MIB
SPARSE_BYTES = 32 * GIB
CLONE_DEPTH = 3
COMPRESSION_SECONDS = 120
IDLE_SECONDS = 10  # until a device defragments at full speed


@dataclasses.dataclass(frozen=True)
class Layout:
    """Volumes that were written in order. Each layout gets a new cluster."""

    volumes: int = 1
    overwritten: bool = False  # each block once, in random order
    fullness: float | None = None  # the volume's share of the free space of an empty device

    def volume_bytes(self, size: int) -> int:
        return size if self.volumes == 1 else SMALL_BYTES

    def device_bytes(self, size: int) -> int:
        return size

    def server_options(self) -> dict[str, int]:
        return {}

    def write(self, cluster: Ashlar, system: System, size: int) -> None:
        if self.fullness:
            size = int(cluster.free_bytes() * self.fullness) // MIB * MIB
        for volume in range(self.volumes):
            cluster.add_volume(system, volume, self.volume_bytes(size))
        system.fio([Job("write", MIB, 4, volume=volume) for volume in range(self.volumes)])
        if self.overwritten:
            system.fio([Job("randwrite", BLOCK, 32, volume=n) for n in range(self.volumes)])

    def take_snapshots(self, cluster: Ashlar) -> None:
        if not self.fullness:  # otherwise the overwrites would fill the devices
            for volume in range(self.volumes):
                cluster.ashlar("snapshot", "create", f"volume-{volume}@s")


@dataclasses.dataclass(frozen=True)
class Scanned(Layout):
    """A volume that was written at random, read once in order, and then left idle."""

    overwritten: bool = True

    def write(self, cluster: Ashlar, system: System, size: int) -> None:
        super().write(cluster, system, size)
        system.fio([Job("read", MIB, 8)])
        time.sleep(IDLE_SECONDS + size / (64 * MIB))


@dataclasses.dataclass(frozen=True)
class Sparse(Layout):
    """Full map pages but little data: zeros everywhere, then one block in each MiB."""

    memory_gib: int = 8  # for each TiB of data

    def device_bytes(self, size: int) -> int:
        return 4 * size  # writes replace the zeros

    def server_options(self) -> dict[str, int]:
        """Returns a server's defaults for that much memory."""
        memory = SPARSE_BYTES * self.memory_gib // 1024
        return {"--map-memory": memory // 8, "--location-memory": memory * 3 // 16}

    def write(self, cluster: Ashlar, system: System, size: int) -> None:
        cluster.add_volume(system, 0, SPARSE_BYTES, "blockalign=1m")
        output_of(*cluster.prefix, "/usr/bin/python3", "-m", "nbd", "-u", cluster.volume_uri(0),
                  *(f"-ch.zero({GIB}, {at}, nbd.CMD_FLAG_NO_HOLE)"
                    for at in range(0, SPARSE_BYTES, GIB)))
        system.fio([Job("write:1020k", BLOCK, 32)], f"io_size={SPARSE_BYTES // 256}")


@dataclasses.dataclass(frozen=True)
class Compressed(Layout):
    """Data that compresses to about a half."""

    def write(self, cluster: Ashlar, system: System, size: int) -> None:
        cluster.add_volume(system, 0, size)
        cluster.ashlar("volume", "set", "volume-0", "--compression", "zstd")
        system.fio([Job("write", MIB, 4)], "buffer_compress_percentage=50")
        deadline = time.monotonic() + COMPRESSION_SECONDS
        while time.monotonic() < deadline:
            volume = cluster.ashlar("df")["volumes"][0]
            if (volume.get("savedBytes") or 0) > 0.42 * (volume.get("usedBytes") or 1):
                return
            time.sleep(1)
        sys.exit("bench: the volume was not compressed")


@dataclasses.dataclass(frozen=True)
class Clone(Layout):
    """A chain of clones, each of which has overwritten 1/16 of the blocks."""

    def write(self, cluster: Ashlar, system: System, size: int) -> None:
        first = CLONE_DEPTH * COPIES  # so that one server coordinates all
        cluster.add_volume(system, first, size)
        system.fio([Job("write", MIB, 4, volume=first)])
        for volume in range(first - COPIES, -1, -COPIES):
            snapshot = f"volume-{volume + COPIES}@parent"
            cluster.ashlar("snapshot", "create", snapshot)
            cluster.ashlar("snapshot", "clone", snapshot, f"volume-{volume}")
            cluster.attach(system, volume, size)
            system.fio([Job("randwrite", BLOCK, 32, volume=volume)], f"io_size={size // 16}",
                       seed=volume + 1)


@dataclasses.dataclass(frozen=True)
class Workload:
    """`jobs` are measured, and `neighbour` runs next to them."""

    description: str
    layout: Layout
    jobs: list[Job]
    neighbour: Job | None = None
    cached: bool = False


def mixed(depth: int, volume: int = 0, hops: int = 0) -> Job:
    return Job("randrw", BLOCK, depth, ("rwmixread=70",), volume, hops)


def greedy(volume: int) -> Job:
    return Job("write", 128 * KIB, 128, volume=volume)


FRAGMENTED, MANY = Layout(overwritten=True), Layout(SMALL_VOLUMES, overwritten=True)
NEIGHBOURS = Layout(COPIES + 1, overwritten=True)
LARGE_SERVER, FEW_MAPS = Sparse(memory_gib=8), Sparse(memory_gib=2)
LONG_READER = [Job("read", MIB, 8)]
READER, DEEP_READER = [Job("randread", BLOCK, 1)], [Job("randread", BLOCK, 32)]
# Without this, the writes to a sparse volume would change only one entry of each map page.
ANYWHERE = [Job("randwrite", BLOCK, 32, ("blockalign=4k",))]
WRITER, DEEP_WRITER = [Job("randwrite", BLOCK, 1)], [Job("randwrite", BLOCK, 32)]
WORKLOADS = {
    "sequential-read": Workload(
        "1 MiB reads, depth 8, of a volume that was written sequentially", Layout(), LONG_READER),
    "sequential-read-1": Workload(
        "the same with 128 KiB, at depth 1", Layout(), [Job("read", 128 * KIB, 1)]),
    "fragmented-read": Workload(
        "1 MiB reads, depth 8, of a volume that was written at random", FRAGMENTED, LONG_READER),
    "rescanned-read": Workload("the same after one scan and a pause", Scanned(), LONG_READER),
    "random-read-1": Workload("4 KiB random reads, depth 1", FRAGMENTED, READER),
    "random-read-32": Workload("4 KiB random reads, depth 32", FRAGMENTED, DEEP_READER),
    "cached-read-32": Workload(
        "the same without evictions", FRAGMENTED, DEEP_READER, cached=True),
    "mixed-32": Workload("4 KiB, 70 % reads, depth 32", FRAGMENTED, [mixed(32)]),
    "write-1": Workload("4 KiB random writes, depth 1", FRAGMENTED, WRITER, cached=True),
    "write-32": Workload("the same at depth 32", FRAGMENTED, DEEP_WRITER, cached=True),
    "write-flush": Workload(
        "the same at depth 1, each with a flush",
        FRAGMENTED, [WRITER[0].plus("fsync=1")], cached=True),
    "write-64k": Workload(
        "64 KiB random writes, depth 8", FRAGMENTED, [Job("randwrite", 64 * KIB, 8)], cached=True),
    "write-1m": Workload(
        "1 MiB sequential writes, depth 8", FRAGMENTED, [Job("write", MIB, 8)], cached=True),
    "compressed-read-32": Workload(
        "random-read-32 of a compressed volume", Compressed(), DEEP_READER),
    "compressed-read-1m": Workload("the same for sequential-read", Compressed(), LONG_READER),
    "clone-read-32": Workload("random-read-32 of a clone at depth 3", Clone(), DEEP_READER),
    "large-server-read": Workload(
        "random-read-32 with 8 GiB of memory for each TiB of data", LARGE_SERVER, DEEP_READER),
    "large-server-write": Workload("the same for write-32", LARGE_SERVER, ANYWHERE),
    "map-miss-read-1": Workload(
        "random-read-1 with 2 GiB of memory for each TiB of data", FEW_MAPS, READER),
    "map-miss-read-32": Workload("the same for random-read-32", FEW_MAPS, DEEP_READER),
    "map-miss-mixed-32": Workload("the same for mixed-32", FEW_MAPS, [mixed(32)]),
    "map-miss-write-32": Workload("the same for write-32", FEW_MAPS, ANYWHERE),
    "many-volumes": Workload(
        "16 volumes, 4 KiB, 70 % reads, depth 4 each",
        MANY, [mixed(4, volume) for volume in range(SMALL_VOLUMES)]),
    "many-forwarded": Workload(
        "the same through servers that forward",
        MANY, [mixed(4, volume, hops=1) for volume in range(SMALL_VOLUMES)]),
    "writer-alone": Workload("4 KiB random writes, depth 1", NEIGHBOURS, WRITER),
    "greedy-alone": Workload("128 KiB sequential writes, depth 128", NEIGHBOURS, [greedy(1)]),
    "neighbour-same-server": Workload(
        "the writer, next to a greedy volume with the same coordinator",
        NEIGHBOURS, WRITER, greedy(COPIES)),
    "neighbour-other-server": Workload(
        "the writer, next to a greedy volume with another coordinator",
        NEIGHBOURS, WRITER, greedy(1)),
    "aged-80": Workload(
        "4 KiB random writes, depth 32, on devices that are 80 % full",
        Layout(overwritten=True, fullness=0.8), DEEP_WRITER),
    "aged-96": Workload(
        "the same, 96 % full", Layout(overwritten=True, fullness=0.96), DEEP_WRITER),
}
