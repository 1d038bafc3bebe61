"""The scenarios. Each leaves the chart ready and without claims, or not installed."""

import contextlib
import json
import pathlib
import statistics
import time
from collections.abc import Callable, Iterator, Sequence

from ..harness.processes import check
from . import page, sandbox
from .api import Object, field
from .applications import Applications, Writer
from .cluster import NODES, attempt, define_resource, run
from .release import CHART, NAMESPACE, Release, wait

SCENARIOS: dict[str, Callable[[Release], None]] = {}
ON_ANY_NODE = {"ashlar-controller": 1, "ashlar-failover": 2}  # and their numbers of pods
PATTERN = "yes ashlar | head -c 1048576"


def scenario(function: Callable[[Release], None]) -> Callable[[Release], None]:
    SCENARIOS[function.__name__.replace("_", "-")] = function
    return function


@contextlib.contextmanager
def applications(release: Release) -> Iterator[Applications]:
    """After a success, deletes the applications and checks that nothing of them remains."""
    release.install()
    created = Applications(release.api)
    created.delete_all()  # those of a failed scenario, with --reuse
    yield created
    created.delete_all()
    numbers = sandbox.recorded(sandbox.scratch() or pathlib.Path(), "loop-devices")
    wait("all loop devices are detached",
         lambda: not any(pathlib.Path(f"/sys/block/loop{n}/loop").exists() for n in numbers))
    release.check_no_restarts()


def dry_run(manifests: str) -> list[Object]:
    """Returns the objects as the API server would store them. It refuses unknown fields."""
    return list(json.loads(run(
        "kubectl", "apply", "--dry-run=server", "--server-side", "--force-conflicts",
        "--validate=strict", "--output=json", "-f", "-", stdin=manifests))["items"])


@scenario
def manifests(release: Release) -> None:
    check(not release.pods(), "the scenario 'manifests' must run before the chart is installed")
    release.create_namespace()
    files = sorted(CHART.parent.glob("*.yaml"))
    plain = dry_run("\n---\n".join(file.read_text() for file in files))
    custom = [each["kind"] for each in plain if "snapshot" in each["apiVersion"]]
    check(not custom, f"the plain manifests need the resource definitions of {custom}")

    define_resource("monitoring.coreos.com/v1", "ServiceMonitor", "servicemonitors")
    define_resource("monitoring.coreos.com/v1", "PrometheusRule", "prometheusrules")
    options = ("--set=topology.enabled=true,storageCapacity.enabled=true,healthMonitor.enabled=true"
               ",volumeAttributesClasses.slow.iops=500")
    driver = dry_run(run("helm", "template", "ashlar", CHART, f"--namespace={NAMESPACE}", options,
                         "--dry-run=server", "--set=metadata.addresses={peer:10801}"))
    cluster = dry_run(run(*release.helm(
        "template", options, "--dry-run=server",
        "--set=networkPolicy.enabled=true,networkPolicy.nodeCIDRs={10.0.0.0/24}")))
    common = {"CSIDriver", "DaemonSet", "Deployment", "StorageClass", "VolumeAttributesClass",
              "VolumeSnapshotClass"}
    daemons = {"NetworkPolicy", "PodDisruptionBudget", "PrometheusRule", "ServiceMonitor",
               "StatefulSet"}
    for objects, expected in ((driver, common), (cluster, common | daemons)):
        kinds = {each["kind"] for each in objects} & (common | daemons)
        check(kinds == expected, f"the chart renders {sorted(kinds)}, not {sorted(expected)}")

    check_refused(release, "install", "node.attach=iscsi", "attach")


def check_refused(release: Release, verb: str, setting: str, phrase: str) -> None:
    result = attempt(*release.helm(verb, f"--set={setting}"))
    check(result.returncode != 0 and phrase in result.stderr,
          f"helm {verb} must refuse {setting} with '{phrase}': {result.stderr}")


@scenario
def install(release: Release) -> None:
    release.install()
    release.check_no_restarts()
    print(release.ashlar("status"), end="")


@scenario
def examples(release: Release) -> None:
    with applications(release) as apps:
        for block in page.manifests():
            applied = json.loads(run("kubectl", "apply", "--output=json", "-f", "-", stdin=block))
            for item in applied.get("items", [applied]):
                name = item["metadata"]["name"]
                if item["kind"] == "Pod":
                    apps.await_running(name)
                    # A reader of the page is slower than the pod's first write.
                    apps.shell(name, "until [ -s /data/greeting ]; do sleep 1; done; sync -f /data")
                elif item["kind"] == "VolumeSnapshot":
                    wait(f"the snapshot {name} is ready", lambda: field(
                        release.api.get(f"volumesnapshots/{name}", "default"), "status.readyToUse"))
        wait("the restored pod prints hello", lambda: apps.log("restored") == "hello\n")


@scenario
def growth_and_raw_block(release: Release) -> None:
    """Uses XFS, because ext4 grows online only with CAP_SYS_RESOURCE."""
    with applications(release) as apps:
        apps.create_class("xfs", {"csi.storage.k8s.io/fstype": "xfs"})
        apps.claim("xfs", "300Mi", storageClassName="xfs")
        apps.claim("raw", volumeMode="Block")
        apps.start("xfs", "xfs", NODES[0])
        apps.start("raw", "raw", NODES[1])
        apps.await_running("raw")
        grow(release, "raw", "128Mi")
        size = int(apps.shell("raw", "blockdev --getsize64 /data"))
        check(size == 128 << 20, f"the device has {size} bytes")
        apps.shell("raw", f"{PATTERN} | dd of=/data bs=4096 seek=32512 conv=fsync")
        apps.delete_pod("raw")
        apps.start("read-only", "raw", NODES[2], "sh", "-ec",
                   f'[ "$(dd if=/data bs=4096 skip=32512 | md5sum)" = "$({PATTERN} | md5sum)" ];'
                   " ! dd if=/dev/zero of=/data count=1 conv=fsync", read_only=True)
        apps.await_running("xfs")
        grow(release, "xfs", "1Gi")
        mib = int(apps.shell("xfs", "df -Pm /data").splitlines()[1].split()[1])
        check(mib > 900, f"the file system has only {mib} MiB")
        apps.await_success("read-only")


def grow(release: Release, claim: str, storage: str) -> None:
    path = f"persistentvolumeclaims/{claim}"
    release.api.patch(path, {"spec": {"resources": {"requests": {"storage": storage}}}}, "default")
    wait(f"the claim {claim} has grown",
         lambda: field(release.api.get(path, "default"), "status.capacity.storage") == storage)


@scenario
def claim_to_pod(release: Release) -> None:
    with applications(release) as apps:
        seconds = []
        for node in NODES:
            started = time.monotonic()
            apps.claim(node)
            apps.start(node, node, node)
            apps.await_running(node)
            seconds.append(time.monotonic() - started)
        print(f"  from claim to running pod: median {statistics.median(seconds):.1f} s,"
              f" maximum {max(seconds):.1f} s", flush=True)


def check_replaced(release: Release, old: Object) -> None:
    """Checks that a pod has a successor, with a new address unless it uses the node's network."""
    def identity(pod: Object) -> tuple[str, str]:
        app = pod["metadata"]["labels"]["app"]
        return app, "" if app in ON_ANY_NODE else pod["spec"]["nodeName"]

    peers = [pod for pod in release.pods() if identity(pod) == identity(old)]
    name = old["metadata"]["name"]
    check(len(peers) == ON_ANY_NODE.get(identity(old)[0], 1), f"{name} has no successor")
    for new in peers:
        check(new["metadata"]["uid"] != old["metadata"]["uid"], f"{name} was not replaced")
        check(old["spec"].get("hostNetwork") or new["status"]["podIP"] != old["status"]["podIP"],
              f"{name} kept its address")


@scenario
def pod_deletions(release: Release) -> None:
    delete_in_turn(release, NODES)


@scenario
def pod_deletions_on_one_node(release: Release) -> None:
    delete_in_turn(release, NODES[:1])


def delete_in_turn(release: Release, nodes: Sequence[str]) -> None:
    """Deletes the controller and the chart's pods on these nodes, while a pod writes."""
    with applications(release) as apps:
        writer = Writer(apps, NODES[0])
        chosen = [pod for pod in release.pods()
                  if pod["spec"]["nodeName"] in nodes or "controller" in pod["metadata"]["name"]]
        for pod in chosen:
            name, started = pod["metadata"]["name"], time.monotonic()
            release.check_no_restarts()
            release.api.delete(f"pods/{name}", NAMESPACE)
            wait(f"{name} has a successor", lambda: has_successor(release, pod))
            release.await_ready()
            check_replaced(release, pod)
            writer.await_progress()
            print(f"  {name} was replaced in {time.monotonic() - started:.0f} s", flush=True)
        writer.stop_and_verify(NODES[1])


def has_successor(release: Release, old: Object) -> bool:
    uids = [pod["metadata"]["uid"] for pod in release.pods()]
    return (old["metadata"]["uid"] not in uids
            and len(uids) == 3 * len(NODES) + sum(ON_ANY_NODE.values()))


@scenario
def upgrade(release: Release) -> None:
    with applications(release) as apps:
        writer, before = Writer(apps, NODES[1]), release.pods()
        release.upgrade(*(f"{component}.podAnnotations.upgraded=at-{time.time_ns()}"
                          for component in ("metadata", "server", "controller", "node",
                                            "failover")))
        for pod in before:
            check_replaced(release, pod)
        writer.stop_and_verify(NODES[2])


@scenario
def reinstall(release: Release) -> None:
    with applications(release) as apps:
        apps.claim("data")
        apps.start("first", "data", NODES[0], "sh", "-c", "echo kept >/data/file")
        apps.await_success("first")
        apps.delete_pod("first")
        wait("the volume is detached", lambda: not release.api.items("volumeattachments"))
        check_refused(release, "upgrade", "metadata.nodes={node-3,node-2,node-1}", "Keep the order")
        check_refused(release, "upgrade", "storageClass.parameters.mirrors=2", "StorageClass")
        release.uninstall()
        check_refused(release, "install", "metadata.nodes={node-9}", "metadata.nodes[0]")
        release.install()
        apps.start("second", "data", NODES[1], "grep", "kept", "/data/file")
        apps.await_success("second")


@scenario
def no_nbd_module(release: Release) -> None:
    """The test cannot load the module, so it removes the cause by changing to --attach fuse."""
    with applications(release) as apps:
        release.upgrade("node.attach=kernel")
        apps.claim("data")
        apps.start("app", "data", NODES[0])
        apps.await_warning("pods", "app", "modprobe nbd")
        release.upgrade()
        apps.await_running("app")


@scenario
def readable_master_key(release: Release) -> None:
    def set_mode(mode: int) -> None:
        volumes = [{"name": "master-key", "secret": {"defaultMode": mode}}]
        run("kubectl", "patch", f"--namespace={NAMESPACE}", "deployment/ashlar-controller",
            "--patch", json.dumps({"spec": {"template": {"spec": {"volumes": volumes}}}}))
        release.await_ready()

    with applications(release) as apps:
        set_mode(0o644)
        apps.create_class("encrypted", {"encrypted": "true"})
        apps.claim("data", storageClassName="encrypted")
        apps.start("app", "data", NODES[0], "sh", "-ec", "date >/data/file; sync /data/file")
        apps.await_warning("persistentvolumeclaims", "data", "master.keys", "defaultMode")
        set_mode(0o440)
        apps.await_success("app")


@scenario
def unreachable_metadata(release: Release) -> None:
    def scale(replicas: int) -> None:
        release.api.patch("statefulsets/ashlar-metadata", {"spec": {"replicas": replicas}},
                          NAMESPACE)

    with applications(release) as apps:
        writer = Writer(apps, NODES[2])
        scale(0)
        wait("the metadata peers are gone",
             lambda: len(release.pods()) == 2 * len(NODES) + sum(ON_ANY_NODE.values()))
        apps.claim("data")
        apps.start("app", "data", NODES[0])
        apps.await_warning("persistentvolumeclaims", "data", "metadata group")
        writer.await_progress()
        scale(len(NODES))
        release.await_ready()
        apps.await_running("app")
        writer.stop_and_verify(NODES[0])
