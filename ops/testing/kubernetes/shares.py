"""Scenarios for the manual's page on ReadWriteMany file systems.

The machine's kernel may have no NFS client, so libnfs takes its place, in the nodes' networks. The
pods then never start, but the claims are published to their nodes.
"""

import contextlib
import json
import pathlib
import random
import secrets
import subprocess
import time
from collections.abc import Iterator

from ..harness.processes import check
from . import page
from .api import Object, field, is_ready
from .applications import Applications
from .cluster import (HOME, NODES, attempt, frozen, in_network_of, run, service_addresses,
                      volume_mounts)
from .failover import CLASS, await_return, move_controller
from .release import NAMESPACE, Release, wait
from .scenarios import applications, scenario

MANY = ["ReadWriteMany"]
CLAIMS, AT_ONCE = 50, 10  # the nodes have few loop devices
CAP_SYS_RESOURCE = 1 << 24


class Share:
    """The NFS server of a claim, which some pod uses."""

    def __init__(self, release: Release, claim: str) -> None:
        self._api = release.api
        path = f"persistentvolumeclaims/{claim}"
        wait(f"{claim} is bound", lambda: field(self._api.get(path, "default"), "spec.volumeName"))
        self.volume = self._api.get(path, "default")["spec"]["volumeName"]
        self.name = f"share-{self.volume}"
        wait(f"the NFS server of {claim} is ready", lambda: is_ready(self.pod()))
        self._address = self._api.get(f"services/{self.name}", NAMESPACE)["spec"]["clusterIP"]

    def pod(self) -> Object:
        return self._api.get(f"pods/{self.name}-0", NAMESPACE)

    def _run(self, node: str, file: str, *command: object) -> subprocess.CompletedProcess[str]:
        return attempt("timeout", 5, *in_network_of(node), *command,
                       f"nfs://{self._address}/share/{file}?version=4")

    def write(self, node: str, file: str) -> str:
        """Returns the file's new, random content."""
        content = secrets.token_hex()
        (HOME / "content").write_text(content)
        wait(f"{node} writes", lambda: not self._run(node, file, "nfs-cp", HOME / "content")
             .returncode)
        return content

    def fill(self) -> None:
        """Directories take the last blocks, which the kernel does not give to buffered writes."""
        run("kubectl", "exec", f"--namespace={NAMESPACE}", f"{self.name}-0", "--", "sh", "-c",
            "cd /data/.ashlar-share/export; cat /dev/zero >>filler; sync filler;"
            " while mktemp -d -p .; do :; done; ! mkdir last")

    def await_content(self, node: str, file: str, content: str) -> None:
        wait(f"{node} reads {file}", lambda: self._run(node, file, "nfs-cat").stdout == content)

    def check_refused(self, node: str, file: str) -> None:
        result = self._run(node, file, "nfs-cat")
        check(result.returncode != 0 and "NFS4ERR_" in result.stdout + result.stderr,
              f"the server does not refuse {node}: {result}")

    def check_pod_is_refused(self, apps: Applications, node: str, file: str) -> None:
        """Connects from the network of a new pod on the node, with a privileged port."""
        apps.claim("unrelated")
        apps.start("unrelated", "unrelated", node, "sleep", "999d")
        apps.await_running("unrelated")
        process = run("pgrep", "--exact", "--full", "sleep 999d").strip()
        result = attempt("timeout", 5, "nsenter", "--net", f"--target={process}", "nfs-cat",
                         f"nfs://{self._address}/share/{file}?version=4")
        check(result.returncode != 0 and "NFS4ERR_" in result.stdout + result.stderr,
              f"the server does not refuse a pod on {node}: {result}")

    def await_detached(self, node: str) -> None:
        wait(f"the claim is detached from {node}", lambda: not any(
            each["spec"]["nodeName"] == node
            and each["spec"]["source"]["persistentVolumeName"] == self.volume
            for each in self._api.items("volumeattachments")))


@contextlib.contextmanager
def sharing(release: Release) -> Iterator[Applications]:
    """Like applications, with the consent that NFS needs."""
    release.create_namespace()
    release.settings = ["--set=share.trustedNetwork=true"]
    run(*release.helm("upgrade", "--install"))
    with applications(release) as apps:
        yield apps
    release.settings = []


def check_nothing_is_left(release: Release) -> None:
    for resource in ("pods", "services", "statefulsets", "configmaps", "persistentvolumeclaims",
                     "persistentvolumes"):
        left = release.api.items(f"{resource}?labelSelector=csi.ashlar.io/share")
        check(not left, f"{len(left)} {resource} of shares are left")
    check(not release.api.items("volumeattachments"), "attachments are left")
    for node in NODES:
        check(not volume_mounts(node), f"{node} has the mounts {volume_mounts(node)}")
    check("pvc-" not in release.ashlar("volume", "list"), "volumes are left")


def has_nfs_client() -> bool:
    return "nfs4" in pathlib.Path("/proc/filesystems").read_text().split()


@scenario
def shares(release: Release) -> None:
    with sharing(release) as apps, service_addresses():
        run("kubectl", "apply", "-f", "-",
            stdin=page.example("PersistentVolumeClaim"))
        for node in NODES[:2]:
            apps.start(node, "uploads", node)
        share = Share(release, "uploads")
        content = share.write(NODES[0], "file")
        share.await_content(NODES[1], "file", content)
        share.check_refused(NODES[2], "file")
        share.check_pod_is_refused(apps, NODES[0], "file")
        if has_nfs_client():
            apps.await_running(NODES[0])
        else:
            apps.await_warning("pods", NODES[0], "no NFS 4.1 client", "modprobe nfsv4")
        apps.start(NODES[2], "uploads", NODES[2])
        share.await_content(NODES[2], "file", content)
        apps.delete_pod(NODES[1])
        share.await_detached(NODES[1])
        share.check_refused(NODES[1], "file")
        is_copied(release, apps, content)
        outlasts_an_upgrade(release, share, content)
        grows(release)
    check_nothing_is_left(release)


def grows(release: Release) -> None:
    """Without CAP_SYS_RESOURCE, the kernel refuses the last step, and the claim must not lie."""
    def size(claim: str, namespace: str, path: str) -> object:
        return field(release.api.get(f"persistentvolumeclaims/{claim}", namespace), path)

    release.api.patch("persistentvolumeclaims/uploads",
                      {"spec": {"resources": {"requests": {"storage": "2Gi"}}}}, "default")
    status = pathlib.Path("/proc/self/status").read_text()
    if int(status.partition("CapBnd:")[2].split()[0], 16) & CAP_SYS_RESOURCE:
        wait("the claim has grown", lambda: size("uploads", "default", "status.capacity.storage")
             in ("2Gi", str(2 << 30)))
    else:
        wait("the server's node tries to grow the file system",
             lambda: "resize2fs" in str(release.api.items("events", NAMESPACE)))
        check(size("uploads", "default", "status.capacity.storage") in ("1Gi", str(1 << 30)),
              "the claim has grown, although its file system has not")


def is_copied(release: Release, apps: Applications, content: str) -> None:
    """A share becomes an ordinary file system, and an encrypted one becomes a share."""
    def of(claim: str) -> Object:
        return {"kind": "PersistentVolumeClaim", "name": claim}

    apps.claim("copy", "1Gi", dataSource=of("uploads"))
    apps.start("copy", "copy", NODES[1], "sh", "-ec",
               f'[ "$(ls -A /data)" = file ]; grep {content} /data/file')
    apps.create_class("encrypted", {"encrypted": "true"})
    apps.claim("ordinary", storageClassName="encrypted")
    apps.start("ordinary", "ordinary", NODES[1], "sh", "-ec", "echo -n old >/data/file; sync")
    apps.await_success("copy")
    apps.await_success("ordinary")
    apps.claim("converted", storageClassName="encrypted", accessModes=MANY,
               dataSource=of("ordinary"))
    apps.start("converted", "converted", NODES[1])
    Share(release, "converted").await_content(NODES[1], "file", "old")


def outlasts_an_upgrade(release: Release, share: Share, content: str) -> None:
    before = share.pod()["metadata"]["uid"]
    release.upgrade("share.podAnnotations.upgraded=yes", "node.podAnnotations.upgraded=yes")
    wait("the server's template is upgraded", lambda: "upgraded" in str(
        release.api.get(f"statefulsets/{share.name}", NAMESPACE)["spec"]))
    share.await_content(NODES[0], "file", content)
    check(share.pod()["metadata"]["uid"] == before, "the upgrade has restarted the NFS server")
    release.api.delete(f"pods/{share.name}-0", NAMESPACE)
    wait("the next pod is upgraded", lambda: field(share.pod(), "metadata.annotations.upgraded"))
    share.await_content(NODES[0], "file", content)


@scenario
def share_errors(release: Release) -> None:
    with sharing(release) as apps:
        apps.create_class("xfs", {"csi.storage.k8s.io/fstype": "xfs"})
        apps.create_class("soft", {}, "soft")
        for name, cause in (("xfs", "must be ext4"), ("soft", "mount option 'soft'")):
            apps.claim(name, "300Mi", storageClassName=name, accessModes=MANY)
            apps.await_warning("persistentvolumeclaims", name, cause)
        apps.claim("raw", volumeMode="Block")
        apps.start("raw", "raw", NODES[0], "sh", "-ec", "date | dd of=/data conv=fsync")
        apps.await_success("raw")
        apps.delete_pod("raw")
        raw = release.api.get("persistentvolumeclaims/raw", "default")["spec"]["volumeName"]
        release.ashlar("volume", "clone", raw, "with-data")
        release.api.create("persistentvolumes", {"metadata": {"name": "static"}, "spec": {
            "accessModes": MANY, "capacity": {"storage": "64Mi"}, "storageClassName": "ashlar",
            "persistentVolumeReclaimPolicy": "Delete",
            "csi": {"driver": "csi.ashlar.io", "volumeHandle": "with-data"}}})
        apps.claim("static", accessModes=MANY, volumeName="static")
        apps.start("static", "static", NODES[0])
        apps.await_warning("persistentvolumeclaims", "static", "NFS server", "refusing to format")
        wait("the status shows the share", lambda: "'with-data'" in release.problems("share-down"))
    wait("the status no longer shows the share", lambda: not release.problems("share-down"))


@scenario
def full_share(release: Release) -> None:
    """The server starts without a free block: after a restart, and for the next first client."""
    with sharing(release) as apps, service_addresses():
        apps.claim("full", accessModes=MANY)
        apps.start("first", "full", NODES[0])
        share = Share(release, "full")
        content = share.write(NODES[0], "file")
        share.fill()
        old = share.pod()["metadata"]["uid"]
        release.api.delete(f"pods/{share.name}-0", NAMESPACE)
        wait("the next server is ready",
             lambda: is_ready(pod := share.pod()) and pod["metadata"]["uid"] != old)
        share.await_content(NODES[0], "file", content)
        share.fill()
        apps.delete_pod("first")
        wait("the server is removed",
             lambda: not release.api.get(f"configmaps/{share.name}", NAMESPACE))
        apps.start("second", "full", NODES[1])
        Share(release, "full").await_content(NODES[1], "file", content)


@scenario
def share_failover(release: Release) -> None:
    """The lost node has the NFS server of a thin volume of 2 TiB, and one of its clients."""
    with sharing(release) as apps, service_addresses():
        victim = NODES[2]
        move_controller(release, NODES[1])
        release.upgrade("share.nodeSelector.nfs=allowed")
        run("kubectl", "label", "--overwrite", "node", victim, "nfs=allowed")
        apps.create_class(CLASS, {"failover": "true"})
        apps.claim("data", "2Ti", storageClassName=CLASS, accessModes=MANY)
        apps.start("staying", "data", NODES[0])
        moving = apps.start_set("moving", "data", victim, "sleep 1000d")
        share = Share(release, "data")
        run("kubectl", "label", "--overwrite", "node", NODES[1], "nfs=allowed")
        content = share.write(victim, "file")
        with frozen(victim):
            began = time.monotonic()
            share.await_content(NODES[0], "file", content)
            print(f"  the share is readable after {time.monotonic() - began:.0f} s", flush=True)
            apps.await_warning_about(moving, f"fenced from {share.volume}")
            wait("the client's pod has moved",
                 lambda: field(apps.pod("moving-0"), "spec.nodeName") in NODES[:2])
        await_return(release, victim)
        share.check_refused(victim, "file")
        wait(f"{victim} has no mount of a volume", lambda: not volume_mounts(victim))
        check(not release.problems("share-down"), "the status shows a share that works")
        check_thin(release, share.volume)
        run("kubectl", "label", "nodes", "--all", "nfs-")
    release.upgrade()


def check_thin(release: Release, volume: str) -> None:
    def used() -> list[int]:
        rows = json.loads(release.ashlar("-o", "json", "df"))["volumes"]
        return [row["usedBytes"] for row in rows if row["name"] == volume and row.get("usedBytes")]

    wait("the share's space is known", used)
    size, = used()
    print(f"  its mirrors use {size >> 20} MiB", flush=True)
    check(size < 1 << 30, f"the mirrors of a share with one small file use {size} bytes")


@scenario
def many_shares(release: Release) -> None:
    def restart_controller() -> None:
        time.sleep(random.uniform(0, 4))
        release.api.delete("pods?labelSelector=app=ashlar-controller&gracePeriodSeconds=1",
                           NAMESPACE)

    with sharing(release) as apps:
        for first in range(0, CLAIMS, AT_ONCE):
            names = [f"shared-{number}" for number in range(first, first + AT_ONCE)]
            for number, name in enumerate(names):
                apps.claim(name, accessModes=MANY)
                apps.start(name, name, NODES[number % len(NODES)])
            restart_controller()
            for name in names[:AT_ONCE // 2]:  # the others are deleted in whatever state they are
                Share(release, name)
            for resource in ("pods", "persistentvolumeclaims"):
                release.api.delete(f"{resource}?gracePeriodSeconds=1", "default")
            restart_controller()
            apps.delete_all()
        release.await_ready()
    check_nothing_is_left(release)
