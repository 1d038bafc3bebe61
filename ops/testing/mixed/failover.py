"""A step in which `ashlar csi-failover` moves the pods of a lost node while daemons fail."""

import contextlib
import dataclasses
import hashlib
import json
import os
from collections.abc import Sequence

from . import csi, faults, operations
from .cluster import PEERS, SERVERS
from .connection import Connection
from .content import SECTOR
from .errors import Unavailable, Violation
from .kubernetes_api import KubernetesApi
from .load import Step, step
from .task import Task
from .volume import Volume

LOST, SUCCESSOR = "node-lost", "node-next"
FAULT_SECONDS = 8
PROBE_SECONDS = 2


@dataclasses.dataclass
class _Writer:
    """A pod on the lost node, which still has its connections."""

    pod: str
    handle: str  # the CSI id of its volume
    volume: Volume
    export: str
    connections: list[Connection]


@step
def kubernetes_failover(s: Step) -> None:
    """The node has a database, a share's NFS server and client, and a pod that cannot move."""
    world, task = s.world, s.task()
    account = world.scratch / task.name("account")
    with KubernetesApi(account) as api, contextlib.ExitStack() as stack:
        writers = _lose_node(task, api, stack)
        api.available = lambda: not _is_marked(api)  # the fences must meet the fault
        stack.enter_context(world.cluster.spawn(
            "csi", "csi-failover", "--service-account", account, env=os.environ | api.environment))
        world.threads.require(lambda: _is_marked(api), "the failover does not begin")
        with s.load():
            inject = s.rng.choice([world.cluster.kill, world.cluster.pause])
            inject(faults.choose(s, s.rng.choice([SERVERS, SERVERS, PEERS]), 1, 1, 2))
            api.available = lambda: True
            for _ in world.threads.poll(FAULT_SECONDS):
                _check_moved(task, api, writers)
        for writer in writers:
            world.threads.require(lambda: ("pods", writer.pod) not in api.objects,
                                  f"the pod {writer.pod} does not move")
        world.threads.require(lambda: ("pods", "client") not in api.objects,
                              "the client of the share does not move")
        _check_moved(task, api, writers)
        _check_health(task, api)
    for writer in writers:
        _start_successor(task, writer)


def _lose_node(task: Task, api: KubernetesApi, stack: contextlib.ExitStack) -> list[_Writer]:
    """The node's Lease is never renewed, and it has no node plugin."""
    api.put("nodes", LOST, {})
    api.put("leases", LOST,
            {"spec": {"renewTime": "2000-01-01T00:00:00Z", "leaseDurationSeconds": 4}})
    own, shared = (operations.create(task, encrypted=task.rng.random() < 0.5) for _ in range(2))
    share = "share-" + hashlib.sha256(shared.name.encode()).hexdigest()[:32]
    api.put("configmaps", share, {"data": {"share.json": json.dumps({
        "volume": shared.name, "id": 1, "version": 2, "address": "", "mountOptions": [],
        "lostNodes": [], "clients": {LOST: {"nodeId": f"node:{LOST}", "number": 2,
                                            "readOnly": False, "addresses": []}}})}})
    writers = [_start_writer(task, stack, "database", own.name, own),
               _start_writer(task, stack, f"{share}-0", f"{shared.name}+server", shared)]
    for writer in writers:
        _add_pod(api, writer.pod, writer.handle)
    _add_pod(api, "client", shared.name)
    _add_pod(api, "staying", "other", fails_over=False)
    return writers


def _start_writer(task: Task, stack: contextlib.ExitStack, pod: str, handle: str,
                  volume: Volume) -> _Writer:
    world = task.world
    world.reserved.add(volume.name)
    export = task.retry(lambda: csi.publish(world.cluster, world.threads, handle, LOST))
    task.write(volume, export)
    return _Writer(pod, handle, volume, export, [
        stack.enter_context(task.retry(lambda: world.connect([server], export, PROBE_SECONDS)))
        for server in SERVERS])


def _add_pod(api: KubernetesApi, name: str, handle: str, fails_over: bool = True) -> None:
    api.put("persistentvolumes", name, {"spec": {"csi": {
        "driver": "csi.ashlar.io", "volumeHandle": handle,
        "volumeAttributes": {"failover": json.dumps(fails_over)}}}})
    api.put("persistentvolumeclaims", name, {"spec": {"volumeName": name}})
    api.put("pods", name, {
        "metadata": {"ownerReferences": [{"controller": True, "kind": "StatefulSet"}]},
        "spec": {"nodeName": LOST,
                 "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": name}}]}})


def _is_marked(api: KubernetesApi) -> bool:
    return "csi.ashlar.io/lost" in api.objects["nodes", LOST]["metadata"].get("labels", {})


def _check_moved(task: Task, api: KubernetesApi, writers: Sequence[_Writer]) -> None:
    """A write that is neither refused nor answered shows when the successor reads the volume."""
    objects = api.objects.copy()
    _, nfs_server = writers
    if ("pods", "client") not in objects and ("pods", nfs_server.pod) in objects:
        raise Violation("the client of a share was deleted while its NFS server admits its node")
    for writer in writers:
        while ("pods", writer.pod) not in objects and writer.connections:
            connection = writer.connections.pop()
            try:
                connection.write(0, b"\xff" * SECTOR)
            except Unavailable:
                task.world.journal.count("outcomes", "writes of lost nodes refused")
                continue
            raise Violation(f"{connection.name} can write after its pod was deleted")


def _check_health(task: Task, api: KubernetesApi) -> None:
    world = task.world

    def messages() -> list[str]:
        return [problem["message"] for problem in world.commands.report("status")["problems"]
                if problem["kind"] == "node-lost"]

    world.threads.require(lambda: any("staying stays there," in text for text in messages()),
                          "the status does not show the pod that stays", interval=1)
    del api.objects["leases", LOST]  # the administrator has deleted the node
    world.threads.require(lambda: not messages(), "the status shows a deleted node", interval=1)


def _start_successor(task: Task, writer: _Writer) -> None:
    world, volume = task.world, writer.volume
    export = task.retry(lambda: csi.publish(world.cluster, world.threads, writer.handle, SUCCESSOR))
    with world.client(volume, task.rng, export) as client:
        task.retry(client.read_everything, client.detach)
    task.write(volume, export)
    task.command("volume", "unpublish", volume.name)
    world.reserved.remove(volume.name)
