"""Installs the Helm chart on a real Kubernetes with three nodes, and tests it. Needs root.

    --list               prints the scenarios
    --fetch              installs Kubernetes and Helm from conda-forge
    [SCENARIO...]        runs these scenarios, or all
    --sidecars DIR       uses the real CSI sidecars in DIR, not stand-ins
    --keep [SCENARIO...] runs these, and keeps the cluster until Ctrl-C
    --reuse SCENARIO...  runs scenarios on the kept cluster
    --exec COMMAND...    runs a command there, such as kubectl, helm or bash

Everything runs in namespaces of its own, with no route out. Build the image first, with
ops/image/build.
"""

import argparse
import concurrent.futures
import importlib
import os
import pathlib
import shutil
import signal
import sys
import time

from ..harness import program
from ..harness.processes import Failed, check
from . import cluster, report, sandbox, sidecars
from .api import Api
from .release import IMAGE_ARCHIVE, Release, prepare_images
from .scenarios import SCENARIOS

for module in (".access", ".operations", ".failover", ".shares", ".backups"):
    importlib.import_module(module, __package__)  # adds its scenarios

DEBIAN_PACKAGES = {
    "/usr/bin/containerd": "containerd", "/usr/sbin/runc": "runc", "/usr/bin/etcd": "etcd-server",
    "/usr/lib/cni/ptp": "containernetworking-plugins", "/bin/busybox": "busybox-static",
    "/usr/lib/python3/dist-packages/grpc": "python3-grpcio", "/usr/bin/openssl": "openssl",
    "/bin/ip": "iproute2", "/usr/sbin/iptables": "iptables", "/usr/bin/nfs-cp": "libnfs-utils",
    "/usr/bin/pkill": "procps"}


def check_machine() -> None:
    check(os.getuid() == 0, "only root can run a Kubernetes node")
    check(cluster.PROGRAMS.is_fetched(),
          "Kubernetes is missing: run ops/testing/run kubernetes --fetch")
    missing = [package for path, package in DEBIAN_PACKAGES.items() if not os.path.exists(path)]
    check(not missing, f"install the Debian packages {' '.join(missing)}")
    check(IMAGE_ARCHIVE.exists(), f"{IMAGE_ARCHIVE} is missing: run ops/image/build")


def start_cluster(args: argparse.Namespace, scratch: pathlib.Path) -> None:
    started = time.monotonic()
    shutil.rmtree(args.out / "pods", ignore_errors=True)
    args.out.mkdir(parents=True, exist_ok=True)
    cluster.prepare_namespaces()
    with concurrent.futures.ThreadPoolExecutor() as threads:
        images = threads.submit(prepare_images, args.sidecars, args.out)
        cluster.start_control_plane(args.out)
        sidecars.start_snapshot_controller(args.sidecars, args.out)
        images.result()
    cluster.start_nodes(scratch, args.out)
    print(f"Kubernetes started in {time.monotonic() - started:.0f} s", flush=True)


def run_scenarios(args: argparse.Namespace) -> bool:
    api = Api(cluster.HOME)
    release = Release(api, args.values)
    try:
        program.run_scenarios(args.scenarios or ([] if args.keep else SCENARIOS),
                              lambda name: SCENARIOS[name](release))
        return True
    except (Failed, OSError) as failure:
        report.print_state(api)
        print(f"kubernetes-test: {failure}; logs are in {args.out}", file=sys.stderr, flush=True)
        return False
    finally:
        report.save_logs(api, args.out / "pods")


def parse(arguments: list[str]) -> argparse.Namespace:
    parser = program.parser("kubernetes", __doc__, SCENARIOS)
    mode = parser.add_mutually_exclusive_group()
    for flag in ("--list", "--fetch", "--keep", "--reuse"):
        mode.add_argument(flag, action="store_true")
    mode.add_argument("--exec", nargs=argparse.REMAINDER, metavar="COMMAND")
    parser.add_argument("--sidecars", type=program.path, metavar="DIR", help=(
        "use real sidecars instead of stand-ins. DIR has static programs that are named like their"
        " images, the program snapshot-controller, and its resource definitions in DIR/crds"))
    parser.add_argument("--values", type=program.path, metavar="FILE", action="append", default=[],
                        help="further values for the chart")
    return parser.parse_args(arguments)


def main(arguments: list[str]) -> None:
    args, scratch = parse(arguments), sandbox.scratch()
    this_command = [sys.executable, *sys.argv]
    try:
        if args.list:
            print(*SCENARIOS, sep="\n")
        elif args.fetch:
            cluster.PROGRAMS.fetch()
        elif args.exec is not None:
            sandbox.enter(args.exec or ["bash"], cluster.ENV)
        elif scratch is None and args.reuse:
            sandbox.enter(this_command, cluster.ENV)
        elif scratch is None:
            check_machine()
            sys.exit(sandbox.run(this_command))
        else:
            if not args.reuse:
                start_cluster(args, scratch)
            passed = run_scenarios(args)
            if args.keep:
                print("The cluster runs until Ctrl-C. Use it with --exec or --reuse.", flush=True)
                signal.pause()
            sys.exit(0 if passed else 1)
    except Failed as failure:
        sys.exit(f"kubernetes-test: {failure}")
