"""Runs Tempest's volume tests against Debian's Cinder, the driver, and a cluster. It needs root.

The first run installs OpenStack into ops/target/cinder. Everything runs in namespaces with only a
loopback interface. DIR gets the logs, and results.txt with each test's result. The exit code is 1
if a test fails, or none passes.
"""

import argparse
import contextlib
import os
import pathlib
import sys
import tempfile

import api_instances
from cluster import Cluster, Failed, exit_at_sigterm, run

from ..harness import LAUNCHER, TARGET, program
from . import openstack_root

DEVICE_BYTES = 16 << 30


def test(scratch: pathlib.Path, out: pathlib.Path, only: str) -> None:
    run("ip", "link", "set", "lo", "up")
    cluster = Cluster(scratch / "cluster", "--nvme", "--peers", 1, "--device-bytes", DEVICE_BYTES)
    with contextlib.closing(cluster), \
            api_instances.serve(cluster, out, "127.0.0.1", "cinder-") as api:
        root = openstack_root.Root(scratch, out)
        root.configure(api)
        root.start_services()
        api.processes[0].kill()
        root.run_tests(only)
        if api.inventory():
            raise Failed(f"the tests have left {api.inventory()}")


def main(arguments: list[str]) -> None:
    parser = program.parser("cinder", __doc__)
    parser.add_argument("--only", default="")
    parser.add_argument("--scratch", type=pathlib.Path, help=argparse.SUPPRESS)
    args = parser.parse_args(arguments)
    exit_at_sigterm("cinder-test")
    try:
        if args.scratch:
            args.out.mkdir(parents=True, exist_ok=True)
            test(args.scratch, args.out, args.only)
        elif os.getuid() != 0:
            raise Failed("only root can create its namespaces")
        else:
            run(LAUNCHER, "--version", limit=900)  # a build needs the network
            openstack_root.install()
            with tempfile.TemporaryDirectory(dir=TARGET) as scratch:
                sys.exit(openstack_root.isolated(*sys.argv, "--scratch", scratch))
    except Failed as error:
        sys.exit(f"cinder-test: {error}; logs are in {args.out}")
