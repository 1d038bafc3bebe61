"""The parts of the stand-ins that the feature gate for group snapshots enables."""

import hashlib
import time

from .api import Api, Object, field
from .reconciling import FINALIZER, RETRY_SECONDS, SNAPSHOT_API, Driver, name, reconcile, reference

GROUP_API = "groupsnapshot.storage.k8s.io/v1"
CONTENTS = "volumegroupsnapshotcontents"
MEMBER = "groupsnapshot.storage.k8s.io/volumeGroupSnapshotHandle"


def is_member(snapshot_or_content: Object) -> bool:
    """A member is taken and deleted only with its group."""
    return MEMBER in snapshot_or_content["metadata"].get("annotations", {})


def snapshotter(api: Api, driver: Driver) -> None:
    """Does not return without the definitions, where the real one takes no snapshot at all."""
    def synchronize(content: Object) -> None:
        path, status = f"{CONTENTS}/{name(content)}", content.get("status", {})
        if field(content, "metadata.deletionTimestamp"):
            if status:
                driver.call(
                    "GroupController/DeleteVolumeGroupSnapshot",
                    (1, status["volumeGroupSnapshotHandle"]),
                    *((2, each["snapshotHandle"]) for each in status["volumeSnapshotInfoList"]))
            api.patch(path, {"metadata": {"finalizers": []}})
        elif not status.get("readyToUse"):
            group = driver.call(
                "GroupController/CreateVolumeGroupSnapshot",
                (1, f"groupsnapshot-{content['spec']['volumeGroupSnapshotRef']['uid']}"),
                *((2, each) for each in content["spec"]["source"]["volumeHandles"])).message(1)
            api.patch(f"{path}/status", {"status": {
                "volumeGroupSnapshotHandle": group.string(1), "readyToUse": bool(group.integer(4)),
                "volumeSnapshotInfoList": [
                    {"volumeHandle": each.string(3), "snapshotHandle": each.string(2),
                     "readyToUse": bool(each.integer(5))} for each in group.messages(2)]}})

    while not api.offers(GROUP_API, CONTENTS):
        time.sleep(RETRY_SECONDS)
    reconcile(api, CONTENTS, synchronize)


def snapshot_controller(api: Api) -> None:
    def bind(group: Object) -> None:
        spec, content = group["spec"], f"groupsnapcontent-{group['metadata']['uid']}"
        if field(group, "status.readyToUse") or api.get(f"{CONTENTS}/{content}"):
            return
        labels = ",".join(map("=".join, spec["source"]["selector"]["matchLabels"].items()))
        claims = api.items(f"persistentvolumeclaims?labelSelector={labels}",
                           group["metadata"]["namespace"])
        volumes = [api.get(f"persistentvolumes/{claim['spec']['volumeName']}") for claim in claims]
        group_class = api.get(f"volumegroupsnapshotclasses/{spec['volumeGroupSnapshotClassName']}")
        api.create(CONTENTS, {
            "apiVersion": GROUP_API, "kind": "VolumeGroupSnapshotContent",
            "metadata": {"name": content, "finalizers": [FINALIZER]},
            "spec": {"driver": group_class["driver"],
                     "source": {"volumeHandles": [field(each, "spec.csi.volumeHandle")
                                                  for each in volumes]},
                     "volumeGroupSnapshotRef": reference(group, GROUP_API, "VolumeGroupSnapshot")}})

    def follow(content: Object) -> None:
        owner = content["spec"]["volumeGroupSnapshotRef"]
        path = f"volumegroupsnapshots/{owner['name']}"
        group = api.get(path, owner["namespace"])
        if field(group, "metadata.uid") != owner["uid"]:
            for member in content.get("status", {}).get("volumeSnapshotInfoList", []):
                snapshot = f"volumesnapshots/{_member_name(owner, member)}"
                if api.get(snapshot, owner["namespace"]):
                    api.delete(snapshot, owner["namespace"])
            api.delete(f"{CONTENTS}/{name(content)}")
        elif field(content, "status.readyToUse") and not field(group, "status.readyToUse"):
            for member in content["status"]["volumeSnapshotInfoList"]:
                _create_member(api, content, member)
            api.patch(f"{path}/status", {"status": {"readyToUse": True}}, owner["namespace"])

    reconcile(api, "volumegroupsnapshots", bind)
    reconcile(api, CONTENTS, follow)


def _member_name(group: Object, member: Object) -> str:
    digest = hashlib.sha256((group["uid"] + member["volumeHandle"]).encode())
    return f"snapshot-{digest.hexdigest()}"


def _create_member(api: Api, group_content: Object, member: Object) -> None:
    """Creates the VolumeSnapshot of one claim, and its content."""
    owner = group_content["spec"]["volumeGroupSnapshotRef"]
    metadata = {"name": _member_name(owner, member),
                "annotations": {MEMBER: group_content["status"]["volumeGroupSnapshotHandle"]}}
    snapshot, content = (f"{resource}/{metadata['name']}"
                         for resource in ("volumesnapshots", "volumesnapshotcontents"))
    if not api.get(snapshot, owner["namespace"]):
        claim, = [each["spec"]["claimRef"]["name"] for each in api.items("persistentvolumes")
                  if field(each, "spec.csi.volumeHandle") == member["volumeHandle"]]
        api.create("volumesnapshots", {
            "apiVersion": SNAPSHOT_API, "kind": "VolumeSnapshot", "metadata": metadata,
            "spec": {"source": {"persistentVolumeClaimName": claim}}}, owner["namespace"])
    if not api.get(content):
        api.create("volumesnapshotcontents", {
            "apiVersion": SNAPSHOT_API, "kind": "VolumeSnapshotContent", "metadata": metadata,
            "spec": {"volumeSnapshotRef": reference(api.get(snapshot, owner["namespace"]),
                                                    SNAPSHOT_API, "VolumeSnapshot")}})
    api.patch(f"{content}/status", {"status": member})
