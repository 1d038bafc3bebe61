"""Scenarios for the manual's page on backups. They leave the runner installed, so they run last."""

import datetime
import json
import os
import pathlib
import re
import shutil

from ..harness.processes import check
from . import page, sandbox
from .api import field
from .applications import Applications
from .cluster import HOME, NODES, run
from .release import CHART, NAMESPACE, Release, wait
from .scenarios import applications, scenario

PAGE = page.MANUAL / "protect/kubernetes-backups.md"
STORE = HOME / "backups"  # all nodes see it
RESTORE = "csi.ashlar.io/restore-from"
USER = 10800


def blocks(language: str) -> list[str]:
    return re.findall(rf"^```{language}\n(.*?)^```", PAGE.read_text(), re.M | re.S)


def values(phrase: str) -> str:
    """Returns Helm's option for the page's values that contain the phrase."""
    block, = [each for each in blocks("yaml") if each.startswith("backup:") and phrase in each]
    file = HOME / f"backup-{phrase}.yaml"
    file.write_text(block)
    return f"--values={file}"


def shell(script: str) -> str:
    return run("sh", "-ec", f"cd {HOME}\n{script}")


def make_directory(path: pathlib.Path) -> None:
    path.mkdir()
    os.chown(path, USER, USER)


def install(release: Release, *options: str) -> None:
    """Installs or upgrades the chart with the page's directory store."""
    release.create_namespace()
    if not STORE.exists():
        make_directory(STORE)
        shell(blocks("sh")[0])
        spec = {"storageClassName": "", "accessModes": ["ReadWriteMany"]}
        release.api.create("persistentvolumes", {"metadata": {"name": "backups"}, "spec": {
            **spec, "capacity": {"storage": "1Gi"}, "hostPath": {"path": str(STORE)}}})
        release.api.create("persistentvolumeclaims", {"metadata": {"name": "backups"}, "spec": {
            **spec, "volumeName": "backups", "resources": {"requests": {"storage": "1Gi"}}}},
            NAMESPACE)
    run(*release.helm("upgrade", "--install", values("claimName"), *options))
    release.await_ready()


def backup_times(claim: str) -> list[datetime.datetime]:
    listed = json.loads(run(
        "kubectl", "exec", f"--namespace={NAMESPACE}", "deploy/ashlar-controller", "--", "ashlar",
        "backup", "claims", claim, "--store=/mnt/backup", "--key=/etc/ashlar/backup/backup.key",
        "--output=json"))
    return [datetime.datetime.fromisoformat(each["at"]) for each in listed["backups"]]


def await_backup(release: Release, claim: str) -> None:
    """Waits until the runner has stored a backup of the claim's present content."""
    now = datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H-%M-%SZ")
    volume = release.api.get(f"persistentvolumeclaims/{claim}", "default")["spec"]["volumeName"]
    wait(f"{claim} is backed up", lambda: any(
        root.name > now for root in STORE.glob(f"**/{volume}/backups/2*")))


def restore(release: Release, name: str, source: str, storage: str) -> None:
    release.api.create("persistentvolumeclaims", {
        "metadata": {"name": name, "annotations": {RESTORE: source}},
        "spec": {"storageClassName": "frequent", "accessModes": ["ReadWriteOnce"],
                 "resources": {"requests": {"storage": storage}}}}, "default")


def delete_controller() -> None:
    run("kubectl", "delete", "pod", f"--namespace={NAMESPACE}", "--selector=app=ashlar-controller")


@scenario
def backup_examples(release: Release) -> None:
    run("helm", "template", CHART, "--set=metadata.addresses={peer:10801}", values("s3"),
        values("allowRestore"), "--set=monitoring.tokenSecretName=own")
    install(release)
    with applications(release) as apps:
        protected, restored = [each for each in blocks("yaml") if each.startswith("apiVersion")]
        run("kubectl", "apply", "-f", "-", stdin=protected)
        apps.await_running("shop")
        wait("the pod has written", lambda: apps.log("shop") == "written\n")
        listed = shell(blocks("sh")[1])
        print(listed, end="", flush=True)
        check("default/orders" in listed, "the claim's backups are not listed")
        run("kubectl", "apply", "-f", "-", stdin=restored)
        apps.await_running("shop-restored")
        wait("the restored pod prints hello", lambda: apps.log("shop-restored") == "hello\n")


@scenario
def backup_by_label(release: Release) -> None:
    """The volume loses its labels, to be like that of a claim from before an upgrade."""
    install(release)
    with applications(release) as apps:
        apps.claim("old")
        apps.await_bound("old")
        volume = release.api.get("persistentvolumeclaims/old", "default")["spec"]["volumeName"]
        release.ashlar("volume", "label", volume, *(
            f"csi.ashlar.io/{key}-" for key in ("namespace", "claim", "storage-class")))
        delete_controller()
        release.await_ready()
        shell(blocks("sh")[2])
        wait("the claim is backed up", lambda: list(STORE.glob(f"{volume}/backups/2*")))
        check(bool(backup_times("default/old")), "the backup is not found by its claim")
        release.ashlar("backup", "unschedule", "--label=csi.ashlar.io/storage-class=ashlar")


@scenario
def missing_backup_store(release: Release) -> None:
    install(release)
    with applications(release) as apps:
        apps.create_class("later", {"backupEvery": "10s", "backupStore": "/mnt/backup/_later"})
        apps.claim("data", storageClassName="later")
        apps.await_warning("persistentvolumeclaims", "data", "no directory /mnt/backup/_later")
        make_directory(STORE / "_later")
        await_backup(release, "data")
    shutil.rmtree(STORE / "_later")


def destroy(release: Release, apps: Applications, pod: str) -> None:
    """Deletes the release with its disks, and the claims without the driver's help."""
    apps.delete_pod(pod)
    wait("the volume is detached", lambda: not release.api.items("volumeattachments"))
    run("helm", "uninstall", "ashlar", f"--namespace={NAMESPACE}")
    wait("the chart's pods are deleted", lambda: not release.pods())
    run("kubectl", "delete", "pvc", "--all")
    for volume in release.api.items("persistentvolumes"):
        if "csi" in volume["spec"]:
            path = f"persistentvolumes/{volume['metadata']['name']}"
            release.api.patch(path, {"metadata": {"finalizers": None}})
            release.api.delete(path)
    wait("only the store's volume is left",
         lambda: len(release.api.items("persistentvolumes")) == 1)
    for node in NODES:
        shutil.rmtree((sandbox.scratch() or pathlib.Path()) / node / "lib" / "ashlar")
    release.api.patch("secrets/master-key", {
        "stringData": {"master.keys": f"new {os.urandom(32).hex()}\n"}}, NAMESPACE)


@scenario
def restore_into_new_cluster(release: Release) -> None:
    """Uses XFS, because ext4 grows online only with CAP_SYS_RESOURCE."""
    parameters = {"csi.storage.k8s.io/fstype": "xfs", "encrypted": "true", "backupEvery": "10s",
                  "backupKeep": "3", "snapshotEvery": "1h", "snapshotKeep": "2"}
    checksums = "cd /data; md5sum *"
    install(release)
    with applications(release) as apps:
        apps.create_class("frequent", parameters)
        apps.claim("db", "400Mi", storageClassName="frequent")
        apps.start("before", "db", NODES[0])
        apps.await_running("before")
        expected = apps.shell("before", "head -c 200000000 /dev/urandom >/data/large;"
                                        f" date >/data/small; sync -f /data; {checksums}")
        await_backup(release, "db")
        destroy(release, apps, "before")

        install(release, "--set=node.trimEvery=10s")
        check("pvc-" not in release.ashlar("volume", "list"), "the old cluster has survived")
        saved = backup_times("default/db")
        check(bool(saved), "the store lists no backup of the claim")
        release.api.delete("storageclasses/frequent")
        # The limit makes the restore outlast several calls of the provisioner.
        apps.create_class("frequent", parameters | {"bandwidth": "8MiB"})
        check_refusals(release, apps)
        restore(release, "cancelled", "db", "400Mi")
        apps.await_warning("persistentvolumeclaims", "cancelled", "is in progress", "% of")
        release.api.delete("persistentvolumeclaims/cancelled", "default")
        wait("the cancelled restore has left no volume",
             lambda: "pvc-" not in release.ashlar("volume", "list"))

        apps.claim("db", "1Gi", storageClassName="frequent")
        apps.await_warning("persistentvolumeclaims", "db", "restore-from=db@")
        run("kubectl", "annotate", "pvc", "db", "csi.ashlar.io/restore-from=db")
        apps.start("after", "db", NODES[1])
        apps.await_warning("persistentvolumeclaims", "db", "is in progress", "% of 400MiB")
        delete_controller()
        check(apps.phase("after") == "Pending", "the pod has started during the restore")
        apps.await_running("after")
        check(apps.shell("after", checksums) == expected, "the restored files differ")
        mib = int(apps.shell("after", "df -Pm /data").splitlines()[1].split()[1])
        check(mib > 900, f"the file system has only {mib} MiB")
        await_backup(release, "db")
        check(max(backup_times("default/db")) > max(saved), "the new backup is not the claim's")
        plugin, = [pod["metadata"]["name"] for pod in release.pods()
                   if field(pod, "metadata.labels.app") == "ashlar-node"
                   and pod["spec"]["nodeName"] == NODES[1]]
        wait("the node has trimmed the volume", lambda: "trimmed volume" in release.api.text(
            f"pods/{plugin}/log?container=driver", NAMESPACE))

    def purged() -> bool:
        release.ashlar("volume", "purge", "--all")
        return "pvc-" not in release.ashlar("volume", "list", "--deleted")
    wait("the snapshots of the class are deleted", purged)


def check_refusals(release: Release, apps: Applications) -> None:
    for name, source, storage, phrase in (
            ("small", "db", "300Mi", "needs 400MiB, but the claim requests 300MiB"),
            ("missing", "db@never", "1Gi", "has no backup 'never'"),
            ("foreign", "other/db", "1Gi", "backup.allowRestore")):
        restore(release, name, source, storage)
        apps.await_warning("persistentvolumeclaims", name, phrase)
        release.api.delete(f"persistentvolumeclaims/{name}", "default")
