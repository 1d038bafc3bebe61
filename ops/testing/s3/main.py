"""Runs the backup commands against MinIO and Garage, behind a proxy that injects faults.

    --fetch          installs both servers from conda-forge in ops/target/s3-servers
    [SCENARIO...]    runs these scenarios, or all; needs root

Everything runs in a network namespace that has loopback only.
"""

import argparse
import contextlib
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time

from ..harness import TARGET
from ..harness.processes import Failed, check
from . import servers
from .cluster import Cluster
from .scenarios import LARGE_MIB, SCENARIOS, Setup

INSIDE = "ASHLAR_S3_TEST_NAMESPACE"


def enter_namespace() -> None:
    check(os.getuid() == 0, "only root can create a network namespace")
    if INSIDE not in os.environ:
        os.execvpe("unshare", ["unshare", "--net", sys.executable, *sys.argv],
                   {**os.environ, INSIDE: "1"})
    subprocess.check_call(["ip", "link", "set", "lo", "up"])
    addresses = subprocess.check_output(["ip", "-o", "address"], text=True).splitlines()
    check(all(line.split()[1] == "lo" for line in addresses), f"not only loopback: {addresses}")


def run(names: list[str], logs: pathlib.Path) -> None:
    logs.mkdir(parents=True, exist_ok=True)
    with contextlib.ExitStack() as cleanup:
        scratch = pathlib.Path(cleanup.enter_context(tempfile.TemporaryDirectory("-ashlar-s3")))
        cluster = Cluster(scratch, logs)
        minio, garage = servers.Minio(scratch, logs), servers.Garage(scratch, logs)
        for process in (cluster.peer, cluster.server, minio.process, garage.process):
            cleanup.callback(process.kill)
        minio.create_bucket()
        garage.create_bucket()
        setup = Setup(cluster, minio, garage, cluster.create("large", LARGE_MIB))
        for name in names:
            started = time.monotonic()
            print(f"{name} ...", flush=True)
            SCENARIOS[name](setup)
            print(f"{name} passed in {time.monotonic() - started:.0f} s", flush=True)


def main(arguments: list[str]) -> None:
    parser = argparse.ArgumentParser(prog="ops/testing/run s3", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--fetch", action="store_true")
    parser.add_argument("--out", type=pathlib.Path, default=TARGET / "s3-test",
                        help="the directory for the logs")
    parser.add_argument("scenarios", nargs="*", metavar="SCENARIO", help=", ".join(SCENARIOS))
    args = parser.parse_args(arguments)
    for name in set(args.scenarios) - set(SCENARIOS):
        parser.error(f"there is no scenario '{name}'")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("s3-test: terminated"))
    try:
        if args.fetch:
            servers.PROGRAMS.fetch()
            return
        check(servers.PROGRAMS.is_fetched(),
              "the servers are missing: run ops/testing/run s3 --fetch")
        enter_namespace()
        run(args.scenarios or list(SCENARIOS), args.out)
    except Failed as failure:
        sys.exit(f"s3-test: {failure}")
