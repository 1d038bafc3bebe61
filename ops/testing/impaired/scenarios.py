"""What clients and operators see while a machine is impaired, and while none is."""

import concurrent.futures
import contextlib
import json
import re
import threading
import time

from ..harness.processes import check, poll
from .client import Client
from .cluster import HOSTS, Cluster
from .faults import MACHINE, Fault

WARM_UP_SECONDS, SAMPLE_SECONDS, SETTLE_SECONDS = 10, 10, 60
BLAME = {"faulty-link", "cpu-starved", "path-mtu", "slow-peer", "slow-device", "unreachable"}


def impair(cluster: Cluster, fault: Fault, leads: bool) -> None:
    """Machine 3 coordinates one volume, and has a mirror of another. The clients are on 1."""
    cluster.ashlar("metadata", "transfer", f"m{MACHINE}" if leads else "m2")
    with contextlib.ExitStack() as stack:
        clients = [stack.enter_context(_attach(cluster, role, 1))
                   for role in ("coordinator", "mirror")]
        cluster.ashlar("volume", "handover", "coordinator", "--to", f"s{MACHINE}")
        _sample(clients, WARM_UP_SECONDS)
        healthy = _sample(clients, SAMPLE_SECONDS)
        ended = threading.Event()
        caused = stack.enter_context(concurrent.futures.ThreadPoolExecutor()).submit(
            fault.cause, cluster, ended)
        stack.callback(ended.set)
        during = _sample(clients, SETTLE_SECONDS)
        after = _sample(clients, SAMPLE_SECONDS)
        for client, before, first, last in zip(clients, healthy, during, after):
            print(f"  {client.volume}: p99 {_p99(before)} ms healthy, {_p99(last)} ms after"
                  f" {SETTLE_SECONDS} s; longest wait {first[-1]:.1f} s", flush=True)
        if caused.done():
            caused.result()
        _check_diagnosis(cluster, fault)
        for volume in cluster.show("volume", "list")["volumes"]:
            check(volume["condition"]["usableMirrors"] >= 2, f"too few copies: {volume}")
        print(f"  leader: {cluster.show('status')['leader']}", flush=True)
        ended.set()
        caused.result()


def full_load(cluster: Cluster) -> None:
    """No machine is blamed while all write as fast as they can, or during a resync."""
    with contextlib.ExitStack() as stack:
        clients = [stack.enter_context(_attach(cluster, f"load-{machine}-{size}", machine, size, 0))
                   for machine in (1, 2) for size in (4 << 10, 1 << 20)]
        with _attach(cluster, "load-3", 3, 1 << 20, 0):
            _check_no_blame(cluster, SETTLE_SECONDS)
        cluster.kill("s3")
        _sample(clients, SAMPLE_SECONDS)
        cluster.start("s3")
        _check_no_blame(cluster, SETTLE_SECONDS)
        _sample(clients, SAMPLE_SECONDS)
    cluster.await_full_redundancy()


def _attach(cluster: Cluster, volume: str, machine: int, block_bytes: int = 64 << 10,
            pause: float = 0.02) -> Client:
    """The volume of a paced client is large, so that its data keeps growing."""
    cluster.ashlar("volume", "create", volume, "--size", "768MiB" if pause else "64MiB")
    return Client(cluster.socket(machine), volume, block_bytes, pause)


def _sample(clients: list[Client], seconds: float) -> list[list[float]]:
    time.sleep(seconds)
    return [client.take_latencies() for client in clients]


def _p99(latencies: list[float]) -> int:
    return round(1000 * latencies[len(latencies) * 99 // 100])


def _check_diagnosis(cluster: Cluster, fault: Fault) -> None:
    explained = cluster.explain()
    (cluster.logs / "explain.log").write_text(json.dumps(explained, indent=2))
    check(re.search(fault.diagnosis, json.dumps(explained.get(f"server s{MACHINE}", ""))),
          f"'explain' does not say '{fault.diagnosis}' of s{MACHINE}: {explained}")
    blamed = [machine for machine in HOSTS if f"server s{machine}" in explained]
    check(blamed == [MACHINE], f"'explain' blames a healthy server: {explained}")


def _check_no_blame(cluster: Cluster, seconds: float) -> None:
    for _ in poll(seconds, 10):
        problems = cluster.show("status")["problems"]
        check(not any(problem["kind"] in BLAME for problem in problems), f"blamed: {problems}")
