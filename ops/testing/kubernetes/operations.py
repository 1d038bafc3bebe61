"""Scenarios that follow the manual's procedures for an installed release."""

import concurrent.futures
import re
import subprocess
import time
import urllib.error

from ..harness.processes import check
from . import page
from .api import Object, field
from .applications import Writer
from .cluster import ENV, HOME, NODES, attempt, run
from .release import CHART, NAMESPACE, Release, image_version, wait
from .scenarios import applications, scenario

ROOT = CHART.parents[2]
UPGRADE = ("helm", "upgrade", "ashlar", CHART, f"--namespace={NAMESPACE}")
ZONE = "topology.csi.ashlar.io/zone"


@scenario
def group_snapshots(release: Release) -> None:
    def members() -> list[Object]:
        return [each for each in release.api.items("volumesnapshots", "default")
                if field(each, "status.readyToUse")]

    with applications(release) as apps:
        claims = dict(zip(("data", "log"), NODES))
        for claim, node in claims.items():
            apps.claim(claim)
            apps.start(claim, claim, node)
        apps.claim("other")
        for claim in claims:
            apps.await_running(claim)
            apps.shell(claim, f"echo {claim} >/data/file; sync -f /data")
        run("kubectl", "label", "pvc", *claims, "app=database")
        group = page.example("VolumeGroupSnapshot")
        run("kubectl", "apply", "-f", "-", stdin=group)
        wait("the group and its members are ready", lambda: len(members()) >= len(claims) and field(
            release.api.items("volumegroupsnapshots", "default")[0], "status.readyToUse"))
        snapshots = {field(each, "spec.source.persistentVolumeClaimName"): each["metadata"]["name"]
                     for each in members()}
        check(set(snapshots) == set(claims), f"the group has snapshots of {set(snapshots)}")
        for claim in claims:
            apps.shell(claim, "echo changed >/data/file; sync -f /data")
            copy = f"{claim}-restored"
            apps.claim(copy, dataSource={"apiGroup": "snapshot.storage.k8s.io",
                                         "kind": "VolumeSnapshot", "name": snapshots[claim]})
            apps.start(copy, copy, NODES[2], "grep", claim, "/data/file")
        for claim in claims:
            apps.await_success(f"{claim}-restored")
        check("csi-group-" in release.ashlar("snapshot", "list"), "Ashlar lists no group snapshot")
        run("kubectl", "delete", "-f", "-", stdin=group)
        wait("the group is deleted", lambda: not members()
             and not release.api.items("volumegroupsnapshotcontents"))
        check("csi-group-" not in release.ashlar("snapshot", "list"), "Ashlar kept a snapshot")


@scenario
def drain(release: Release) -> None:
    """Drains a node with two servers, a metadata peer and a writer, while another pod writes."""
    node, added = NODES[2], f"added-{int(time.time())}"
    entry = f"server.nodes[{len(NODES)}]"
    with applications(release) as apps:
        release.upgrade(f"{entry}.node={node},{entry}.name={added},{entry}.devices={{disk=256GiB}}")
        staying, evicted = Writer(apps, NODES[0]), Writer(apps, node, "evicted")
        last_record = drain_under_writer(node, "evicted")
        staying.await_progress()
        evicted.verify(NODES[1], last_record)
        for pod in ("ashlar-server-0", "ashlar-metadata-0"):
            check(not may_evict(release, pod), f"{pod} may be evicted while {node} is drained")
        run("kubectl", "uncordon", node)
        release.await_ready()
        wait("the next node may be drained", lambda: may_evict(release, "ashlar-server-0"))
        staying.stop_and_verify(node)
    remove_last_server(release, added)


def drain_under_writer(node: str, writer: str) -> str:
    """Returns the number of the last record that the pod wrote before it was evicted."""
    with subprocess.Popen(["kubectl", "logs", "--follow", "--tail=1", writer], env=ENV, text=True,
                          stdout=subprocess.PIPE) as log, \
            concurrent.futures.ThreadPoolExecutor() as threads:
        assert log.stdout
        first, rest = log.stdout.readline(), threads.submit(log.stdout.read)
        try:
            run("kubectl", "drain", node, "--ignore-daemonsets", "--delete-emptydir-data",
                "--force", "--timeout=5m")
        finally:
            log.terminate()
        lines = (first + rest.result()).splitlines()
    check(all(re.fullmatch(r"[\d.]+ \d+", line) for line in lines),
          f"the pod {writer} failed: {lines[-3:]}")
    return lines[-1].split()[1]


def may_evict(release: Release, pod: str) -> bool:
    try:
        release.api.create(f"pods/{pod}/eviction?dryRun=All", {
            "apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}}, NAMESPACE)
        return True
    except urllib.error.HTTPError as refusal:
        if refusal.code != 429:
            raise
        return False


def remove_last_server(release: Release, name: str) -> None:
    """The server has no mirrors."""
    release.ashlar("server", "drain", name)
    release.upgrade()
    run("kubectl", "delete", f"--namespace={NAMESPACE}", "pvc", f"data-ashlar-server-{len(NODES)}")
    wait(f"{name} is removed", lambda: not attempt(
        "kubectl", "exec", f"--namespace={NAMESPACE}", "ashlar-server-0", "--",
        "ashlar", "server", "remove", name).returncode)


@scenario
def topology(release: Release) -> None:
    """One node starts with the label that the latest release could leave."""
    def upgrade() -> str:
        notes = run(*release.helm("upgrade", "--set=topology.enabled=true"))
        release.await_ready()
        wait("all nodes have reported a zone", lambda: all(
            (each["spec"]["drivers"] or [{}])[0].get("topologyKeys")
            for each in release.api.items("csinodes")))
        return notes

    with applications(release) as apps:
        run("kubectl", "label", "--overwrite", "node", NODES[0], f"{ZONE}=none")
        advice = re.findall(r"kubectl label .*", upgrade())
        check(len(advice) == 1, f"the notes advise {advice}")
        run(*advice[0].split())
        check("kubectl label" not in upgrade(), "the notes still advise a label")
        for node in release.api.items("nodes"):
            labels = node["metadata"]["labels"]
            check(labels[ZONE] == node["metadata"]["name"], f"a node has the labels {labels}")
        apps.claim("data")
        apps.start("app", "data", NODES[0])
        apps.await_running("app")
    release.upgrade()


def install_latest_release(release: Release, *options: str) -> None:
    """Installs that release's chart with this image, whose daemons need consent to its ports."""
    builds = (ROOT / "ops/src/test/java/io/ashlar/ops/process/ReleasedBuild.java").read_text()
    commit, = re.findall(r'LATEST\("(\w+)"\)', builds)
    archive, chart = HOME / "released.tar", HOME / "released"
    run("git", "-C", ROOT, "archive", "--prefix=released/", f"--output={archive}",
        f"{commit}:{CHART.relative_to(ROOT)}")
    run("tar", "-xf", archive, "-C", HOME)
    for daemon in ("metadata", "server"):
        run("sed", "-i", r"s/^\( *- \)--dir=.*/&\n\1--trusted-network/",
            chart / "templates" / f"{daemon}.yaml")
    release.create_namespace()
    release.uninstall()
    run(*(chart if word == CHART else word
          for word in release.helm("install", f"--set=image.tag={image_version()}", *options)))


@scenario
def upgrade_from_release(release: Release) -> None:
    """The release has a certificate of its own, so the upgrade needs no further value."""
    install_latest_release(release, "--set=tls.secretName=tls")
    with applications(release) as apps:
        writer = Writer(apps, NODES[1])
        run(*UPGRADE, "--reuse-values", "--dry-run=server")
        run(*UPGRADE, "--reset-then-reuse-values")
        release.await_ready()
        writer.stop_and_verify(NODES[2])
    release.uninstall()


@scenario
def upgrade_without_tls(release: Release) -> None:
    """Upgrades the latest release with its default values, and then turns TLS on."""
    def state() -> object:
        return (run("helm", "history", "ashlar", f"--namespace={NAMESPACE}"),
                [pod["metadata"]["uid"] for pod in release.pods()])

    install_latest_release(release)
    with applications(release) as apps:
        writer, before = Writer(apps, NODES[1]), state()
        for values in ("--reuse-values", "--reset-then-reuse-values"):
            refused = attempt(*UPGRADE, values)
            check(refused.returncode != 0 and "set trustedNetwork=true" in refused.stderr,
                  f"the upgrade must ask for consent: {refused.stderr}")
        check(state() == before, "the refused upgrade has changed the release")
        run(*UPGRADE, "--reset-then-reuse-values", "--set=trustedNetwork=true")
        release.await_ready()
        last_record = writer.stop()
        wait("the volume is detached", lambda: not release.api.items("volumeattachments"))
        release.uninstall()
        release.install()
        writer.verify(NODES[2], last_record)
