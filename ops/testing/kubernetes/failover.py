"""Scenarios for the manual's page on failover."""

import pathlib
import re
import time

from ..harness.processes import check
from . import page, sandbox
from .api import Object, field, is_ready
from .applications import Applications
from .cluster import HOME, NODES, frozen, run, stopped, volume_mounts
from .release import NAMESPACE, Release, wait
from .scenarios import applications, scenario

CLASS = "ashlar-failover"
LOST = "csi.ashlar.io/lost"
VICTIM = NODES[2]
OUTAGE_SECONDS = 55  # a Lease expires after 40 s
# Checks that the file counts from 1, continues it, and prints each number once it is flushed.
COUNTER = """
touch /data/numbers
last=$(wc -l </data/numbers)
seq "$last" | cmp - /data/numbers
echo "found $last"
while true; do
  last=$((last + 1))
  echo $last | dd of=/data/numbers bs=64 oflag=append conv=notrunc,fsync status=none
  echo "flushed $last"
  sleep 0.1
done"""


def start_counter(apps: Applications) -> Object:
    run("kubectl", "apply", "-f", "-",
        stdin=page.example("StorageClass"))
    apps.claim("data", storageClassName=CLASS)
    pod = apps.start_set("counter", "data", VICTIM, COUNTER)
    await_progress(pod)
    return pod


def printed(pod: Object, word: str) -> list[int]:
    """Reads the log's file, because the kubelet may be frozen."""
    logs = pathlib.Path(sandbox.scratch() or "", field(pod, "spec.nodeName") or "", "log/pods")
    files = logs.glob(f"*_{field(pod, 'metadata.uid')}/app/0.log")
    return [int(number) for file in files
            for number in re.findall(rf"{word} (\d+)\n", file.read_text())]


def await_progress(pod: Object) -> None:
    before = len(printed(pod, "flushed"))
    wait("the counter continues", lambda: len(printed(pod, "flushed")) > before + 5)


def move_controller(release: Release, node: str) -> None:
    selector = '{"spec": {"template": {"spec": {"affinity": {"nodeAffinity": {' \
        '"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100, "preference": {' \
        '"matchFields": [{"key": "metadata.name", "operator": "In", "values": ["%s"]}]}}]}}}}}}'
    run("kubectl", "patch", f"--namespace={NAMESPACE}", "deployment/ashlar-controller",
        "--patch", selector % node)
    release.await_ready()
    controller, = release.api.items("pods?labelSelector=app=ashlar-controller", NAMESPACE)
    check(controller["spec"]["nodeName"] == node, f"the controller did not move to {node}")


def await_return(release: Release, node: str) -> None:
    wait(f"{node} is no longer tainted",
         lambda: LOST not in str(release.api.get(f"nodes/{node}")["spec"]))
    release.await_ready()


def checksum(volume: str) -> str:
    return run("kubectl", "exec", f"--namespace={NAMESPACE}", "ashlar-server-0", "--", "sh", "-ec",
               f"ashlar volume export {volume} /tmp/image >&2; sha256sum /tmp/image; rm /tmp/image")


def fail_over(release: Release, apps: Applications, old: Object, problem: str = "") -> None:
    """Freezes the counter's node, and thaws it after the counter has run on another."""
    volume = release.api.get("persistentvolumeclaims/data", "default")["spec"]["volumeName"]
    with frozen(VICTIM):
        began = time.monotonic()
        wait("the counter runs on another node",
             lambda: field(new := apps.pod("counter-0"), "spec.nodeName") != VICTIM
             and printed(new, "flushed"))
        print(f"  the pod writes on another node after {time.monotonic() - began:.0f} s",
              flush=True)
        found, flushed = printed(apps.pod("counter-0"), "found")[0], printed(old, "flushed")[-1]
        check(found >= flushed, f"{flushed} numbers were flushed, and {found} were found")
        apps.await_warning_about(old, f"lost node {VICTIM}", f"fenced from {volume}")
        if problem:
            wait(f"the status says '{problem}'", lambda: problem in release.problems("node-lost"))
        release.api.delete("statefulsets/counter", "default")
        wait("the volume is detached", lambda: volume not in str(
            [each["spec"] for each in release.api.items("volumeattachments")]))
        before = checksum(volume)
    began = time.monotonic()
    wait(f"{VICTIM} has unmounted the volume",
         lambda: not any(volume in line for line in volume_mounts(VICTIM)))
    print(f"  the thawed node has unmounted the volume after {time.monotonic() - began:.0f} s",
          flush=True)
    await_return(release, VICTIM)
    check(not release.problems("node-lost"), f"the status still shows {VICTIM} as lost")
    check(checksum(volume) == before, "a write of the thawed node has reached the volume")


@scenario
def failover(release: Release) -> None:
    """A pod with a host path, and one whose class has no failover, stay."""
    with applications(release) as apps:
        move_controller(release, NODES[1])
        counter = start_counter(apps)
        apps.claim("mixed", storageClassName=CLASS)
        apps.claim("plain")
        staying = [apps.start_set("mixed", "mixed", VICTIM, "sleep 1000d",
                                  {"name": "host", "hostPath": {"path": "/var/log"}}),
                   apps.start_set("plain", "plain", VICTIM, "sleep 1000d")]
        for pod in staying:
            apps.await_running(pod["metadata"]["name"])
        fail_over(release, apps, counter, "default/mixed-0 stays there with 1 more")
        apps.await_warning_about(staying[0], "the pod stays", "'host'", "another driver")
        for pod in staying:
            check_stayed(apps, pod)
            apps.shell(pod["metadata"]["name"], "date >/data/file; sync /data/file")


@scenario
def failover_of_controller(release: Release) -> None:
    with applications(release) as apps:
        move_controller(release, VICTIM)
        fail_over(release, apps, start_counter(apps))
        wait(f"{VICTIM} has no mount of a volume", lambda: not volume_mounts(VICTIM))


@scenario
def fence_stays(release: Release) -> None:
    """When it starts, the attacher compares its attachments with the driver's publications."""
    with applications(release) as apps:
        apps.claim("fenced", volumeMode="Block")
        apps.start("fenced", "fenced", NODES[0])
        apps.await_running("fenced")
        claim = release.api.get("persistentvolumeclaims/fenced", "default")
        volume = claim["spec"]["volumeName"]
        release.ashlar("volume", "unpublish", volume)
        move_controller(release, NODES[1])
        apps.claim("later")
        apps.start("later", "later", NODES[0])
        apps.await_running("later")
        check(f"node:{NODES[0]}" not in release.ashlar("volume", "show", volume),
              "the attacher has published the volume again")


def check_stayed(apps: Applications, pod: Object) -> None:
    now = apps.pod(pod["metadata"]["name"])
    check(field(now, "metadata.uid") == pod["metadata"]["uid"] and is_ready(now)
          and now["status"]["containerStatuses"][0]["restartCount"] == 0,
          f"the pod {pod['metadata']['name']} was deleted or has failed")


@scenario
def no_failover(release: Release) -> None:
    """With --attach fuse, I/O waits while the node plugin is stopped."""
    with applications(release) as apps:
        counter = start_counter(apps)
        for part, pattern in (("API server", "^kube-apiserver"),
                              ("kubelet", f"{HOME}/{VICTIM}/kubelet.json"),
                              ("node plugin", f"java .*--node={VICTIM}")):
            with stopped(pattern):
                time.sleep(OUTAGE_SECONDS)
                if part != "node plugin":
                    await_progress(counter)
            await_progress(counter)
            check_stayed(apps, counter)
            check(LOST not in str(release.api.items("nodes")), "a node is marked as lost")
            print(f"  nothing has moved while the {part} was stopped", flush=True)
