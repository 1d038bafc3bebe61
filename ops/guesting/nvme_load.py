"""fio in an NVMe guest. It writes and verifies until it is stopped, and measures latencies."""

import dataclasses
import json
from collections.abc import Sequence

from cluster import Failed, until
from nvme_host import LIMIT, Host, Publication

# Loops, not a run time: only then does fio compare the sequence numbers in its blocks, which
# reveal an old version of a block.
COMMON = ("--ioengine=libaio --direct=1 --rw=randwrite --loops=1000000 --randrepeat=0"
          " --verify=crc32c --verify_fatal=1 --verify_state_save=0 --thread")
# The small writes carry their data in the command, and the large ones wait for an R2T. The rates
# leave processor time for the guest's kernel and for the servers.
JOBS = ("--bs=4k --iodepth=4 --size=256k --fsync=16 --rate_iops=5 --verify_backlog=16",
        "--bs=64k --iodepth=2 --size=512k --offset=256k --rate_iops=1 --verify_backlog=2")
# More than can be in flight, and enough for both jobs to verify some.
PROGRESS_WRITES = 30
PROGRESS_POLL_SECONDS = 2


@dataclasses.dataclass(frozen=True)
class Target:
    """A file or a raw disk that fio writes."""

    volume: Publication
    disk: str
    file: str


class Load:
    """One run of fio on all targets."""

    def __init__(self, host: Host, targets: Sequence[Target]) -> None:
        self._host, self._targets = host, targets
        jobs = " ".join(f"--name={target.volume.name} --filename={target.file} {job}"
                        for target in targets for job in JOBS)
        host.do(f"start_fio {COMMON} {jobs}")
        self.await_progress()

    def await_progress(self) -> None:
        """Waits until every target has completed writes that were issued after this call."""
        goal = [count + PROGRESS_WRITES for count in self._writes()]
        until("fio continues to write",
              lambda: all(count >= wanted for count, wanted in zip(self._writes(), goal)),
              LIMIT, PROGRESS_POLL_SECONDS)

    def stop(self) -> dict[str, float]:
        """Returns the longest time that a request took for each volume, in seconds."""
        self._host.do("stop_fio")
        report = self._host.do("tr -d ' \\n' </tmp/fio.json; echo")
        longest: dict[str, float] = {}
        for job in json.loads(report[report.index("{"):])["jobs"]:
            name = job["jobname"]
            if job["error"] or not job["read"]["total_ios"]:
                raise Failed(f"fio has failed or has verified nothing on {name}: {job['error']}")
            nanos = max(job[kind]["lat_ns"]["max"] for kind in ("read", "write", "sync"))
            longest[name] = max(longest.get(name, 0), nanos / 1e9)
        return longest

    def _writes(self) -> list[int]:
        counts = "; ".join(f"writes_to {target.disk.removeprefix('/dev/')}"
                           for target in self._targets)
        printed = self._host.do(f"{counts}; fio_runs")
        return list(map(int, printed.split()))
