"""Stand-ins for Kubernetes' CSI sidecars and its snapshot controller, which have no package.

    python3 -m testing.kubernetes.standins PROGRAM [the real program's options]

They run in the chart's containers, with its service accounts and sockets. They implement what the
scenarios need, with the requests of the real programs: no capacity, attributes classes or leader
election. The numbers are those of csi.proto.
"""

import argparse
import concurrent.futures
import datetime
import pathlib
import re

import grpc
from ..harness.protobuf import Message, Value, encode
from . import standin_groups, standin_options
from .api import Api, Object, field
from .reconciling import FINALIZER, SNAPSHOT_API, Driver, name, reconcile, reference

ACCESS_MODES = {"ReadWriteOnce": 1, "ReadWriteOncePod": 1, "ReadOnlyMany": 3, "ReadWriteMany": 5}
FINER_ACCESS_MODES = ACCESS_MODES | {"ReadWriteOncePod": 6, "ReadWriteOnce": 7}
UNITS = {"": 1, "k": 10**3, "M": 10**6, "G": 10**9,
         "Ki": 1 << 10, "Mi": 1 << 20, "Gi": 1 << 30, "Ti": 1 << 40}
ACCESSIBILITY_CONSTRAINTS = 2
PUBLISH_READONLY, LIST_VOLUMES_PUBLISHED_NODES, SINGLE_NODE_MULTI_WRITER = 8, 10, 13
CONTROLLER_CAPABILITIES = "Controller/ControllerGetCapabilities"
# After these errors, the provisioner repeats a call even if its claim was deleted.
NOT_FINAL = ("ABORTED", "CANCELLED", "DEADLINE_EXCEEDED", "UNAVAILABLE")


def size(quantity: str) -> int:
    _, digits, unit = re.split(r"(\d+)", quantity)
    return int(digits) * UNITS[unit]


def capability(driver: Driver, spec: Object, file_system: str) -> bytes:
    """The capability of a PersistentVolume's spec, or of a claim's with its class's options."""
    mount = encode((1, file_system), *((2, flag) for flag in spec.get("mountOptions") or []))
    finer = driver.offers(CONTROLLER_CAPABILITIES, SINGLE_NODE_MULTI_WRITER)
    mode = (FINER_ACCESS_MODES if finer else ACCESS_MODES)[spec["accessModes"][0]]
    return encode((1, b"") if spec["volumeMode"] == "Block" else (2, mount), (3, encode((1, mode))))


def required_topology(api: Api, driver: Driver) -> list[tuple[int, Value]]:
    """The topology of all nodes that have the driver, if the driver has one."""
    if not driver.offers("Identity/GetPluginCapabilities", ACCESSIBILITY_CONSTRAINTS):
        return []
    labels = {name(node): node["metadata"]["labels"] for node in api.items("nodes")}
    places = {encode((1, {key: labels[name(node)][key] for key in each["topologyKeys"]}))
              for node in api.items("csinodes") for each in node["spec"]["drivers"] or []
              if each["name"] == driver.name and each.get("topologyKeys")}
    if not places:
        raise LookupError("no available topology found")
    return [(7, encode(*((number, place) for number in (1, 2) for place in sorted(places))))]


def node_affinity(volume: Message) -> Object | None:
    terms = [{"matchExpressions": [{"key": key, "operator": "In", "values": [value]}
                                   for key, value in place.map(1).items()]}
             for place in volume.messages(5)]
    return {"required": {"nodeSelectorTerms": terms}} if terms else None


def provisioner(api: Api, driver: Driver, options: argparse.Namespace) -> None:
    in_progress: dict[str, Object] = {}

    def source(claim: Object) -> list[tuple[int, Value]]:
        origin, namespace = claim["spec"].get("dataSource"), claim["metadata"]["namespace"]
        if not origin:
            return []
        if origin["kind"] == "VolumeSnapshot":
            status = api.get(f"volumesnapshots/{origin['name']}", namespace)["status"]
            content = api.get(f"volumesnapshotcontents/{status['boundVolumeSnapshotContentName']}")
            return [(6, encode((1, encode((1, content["status"]["snapshotHandle"])))))]
        spec = api.get(f"persistentvolumeclaims/{origin['name']}", namespace)["spec"]
        handle = api.get(f"persistentvolumes/{spec['volumeName']}")["spec"]["csi"]["volumeHandle"]
        return [(6, encode((2, encode((1, handle)))))]

    def provision(claim: Object) -> None:
        spec, volume = claim["spec"], f"pvc-{claim['metadata']['uid']}"
        annotations = claim["metadata"].get("annotations", {})
        in_progress.pop(claim["metadata"]["uid"], None)
        if (annotations.get("volume.kubernetes.io/storage-provisioner") != driver.name
                or spec.get("volumeName") or api.get(f"persistentvolumes/{volume}")):
            return
        storage_class = api.get(f"storageclasses/{spec['storageClassName']}")
        parameters = storage_class.get("parameters", {})
        file_system = parameters.pop("csi.storage.k8s.io/fstype", options.default_fstype)
        if options.extra_create_metadata:
            parameters |= {"csi.storage.k8s.io/pvc/name": name(claim),
                           "csi.storage.k8s.io/pvc/namespace": claim["metadata"]["namespace"],
                           "csi.storage.k8s.io/pv/name": volume}
        use = capability(driver, spec | {"mountOptions": storage_class.get("mountOptions")},
                         file_system)
        owner = reference(claim, "v1", "PersistentVolumeClaim")
        try:
            created = driver.call(
                "Controller/CreateVolume", (1, volume),
                (2, encode((1, size(spec["resources"]["requests"]["storage"])))),
                (3, use), (4, parameters), *source(claim),
                *required_topology(api, driver)).message(1)
        except grpc.RpcError as failure:
            if failure.code().name in NOT_FINAL:
                in_progress[owner["uid"]] = claim
            now = datetime.datetime.now(datetime.timezone.utc).strftime("%FT%TZ")
            api.create("events", {
                "metadata": {"generateName": f"{name(claim)}."}, "involvedObject": owner,
                "type": "Warning", "reason": "ProvisioningFailed", "lastTimestamp": now,
                "message": f"{failure.code().name}: {failure.details()}"}, owner["namespace"])
            raise
        if spec.get("dataSource") and not created.messages(4):
            driver.call("Controller/DeleteVolume", (1, created.string(2)))
            raise LookupError("volume content source missing")
        csi = {"driver": driver.name, "volumeHandle": created.string(2),
               "volumeAttributes": created.map(3)}
        api.create("persistentvolumes", {
            "metadata": {"name": volume,
                         "annotations": {"pv.kubernetes.io/provisioned-by": driver.name}},
            "spec": {"claimRef": owner, "capacity": {"storage": str(created.integer(1))},
                     "csi": csi if spec["volumeMode"] == "Block" else csi | {"fsType": file_system},
                     "persistentVolumeReclaimPolicy": storage_class["reclaimPolicy"],
                     "mountOptions": storage_class.get("mountOptions"),
                     "nodeAffinity": node_affinity(created),
                     **{key: spec[key]
                        for key in ("accessModes", "storageClassName", "volumeMode")}}})

    def delete(volume: Object) -> None:
        if (field(volume, "status.phase") == "Released"
                and volume["spec"]["persistentVolumeReclaimPolicy"] == "Delete"
                and not field(volume, "metadata.deletionTimestamp")
                and not any(field(each, "spec.source.persistentVolumeName") == name(volume)
                            for each in api.items("volumeattachments"))):
            driver.call("Controller/DeleteVolume", (1, volume["spec"]["csi"]["volumeHandle"]))
            api.delete(f"persistentvolumes/{name(volume)}")

    reconcile(api, "persistentvolumeclaims", provision, in_progress.copy)
    reconcile(api, "persistentvolumes", delete)


def attacher(api: Api, driver: Driver, _: argparse.Namespace) -> None:
    """Publishes again whatever ListVolumes omits, if the driver lists the published nodes."""
    reconciles = driver.offers(CONTROLLER_CAPABILITIES, LIST_VOLUMES_PUBLISHED_NODES)

    def is_listed(handle: str, node: str) -> bool:
        return any(each.message(1).string(2) == handle and node in each.message(2).strings(1)
                   for each in driver.call("Controller/ListVolumes").messages(1))

    def attach(attachment: Object) -> None:
        path, spec = f"volumeattachments/{name(attachment)}", attachment["spec"]
        deleted = field(attachment, "metadata.deletionTimestamp")
        attached = field(attachment, "status.attached")
        if attached and not deleted and not reconciles:
            return
        volume = api.get(f"persistentvolumes/{spec['source']['persistentVolumeName']}")["spec"]
        node = (api.get(f"csinodes/{spec['nodeName']}")["spec"]["drivers"] or [])[0]["nodeID"]
        ids = (1, volume["csi"]["volumeHandle"]), (2, node)
        if deleted:
            driver.call("Controller/ControllerUnpublishVolume", *ids)
            api.patch(path, {"metadata": {"finalizers": []}})
            return
        if attached and is_listed(volume["csi"]["volumeHandle"], node):
            return
        api.patch(path, {"metadata": {"finalizers": [FINALIZER]}})
        read_only = (volume["csi"].get("readOnly", False)
                     and driver.offers(CONTROLLER_CAPABILITIES, PUBLISH_READONLY))
        try:
            published = driver.call(
                "Controller/ControllerPublishVolume", *ids,
                (3, capability(driver, volume, volume["csi"].get("fsType", ""))), (4, read_only),
                (6, volume["csi"].get("volumeAttributes", {})))
        except grpc.RpcError as failure:
            api.patch(f"{path}/status", {"status": {"attachError": {"message": failure.details()}}})
            raise
        api.patch(f"{path}/status", {"status": {
            "attached": True, "attachmentMetadata": published.map(1), "attachError": None}})

    reconcile(api, "volumeattachments", attach)


def resizer(api: Api, driver: Driver, _: argparse.Namespace) -> None:
    def resize(claim: Object) -> None:
        wanted = claim["spec"]["resources"]["requests"]["storage"]
        if (field(claim, "status.phase") != "Bound"
                or size(wanted) <= size(claim["status"]["capacity"]["storage"])
                or wanted == field(claim, "status.allocatedResources.storage")):
            return
        path = f"persistentvolumes/{claim['spec']['volumeName']}"
        volume = api.get(path)["spec"]
        grown = driver.call(
            "Controller/ControllerExpandVolume", (1, volume["csi"]["volumeHandle"]),
            (2, encode((1, size(wanted)))),
            (4, capability(driver, volume, volume["csi"].get("fsType", ""))))
        capacity = {"capacity": {"storage": str(grown.integer(1))}}
        api.patch(path, {"spec": capacity})
        pending = {"allocatedResourceStatuses": {"storage": "NodeResizePending"}}
        # Without node_expansion_required, the annotation keeps the kubelet from calling the driver.
        annotations = {"volume.kubernetes.io/node-expansion-not-required":
                       None if grown.integer(2) else "true"}
        api.patch(f"persistentvolumeclaims/{name(claim)}/status",
                  {"metadata": {"annotations": annotations},
                   "status": {"allocatedResources": {"storage": wanted},
                              **(pending if grown.integer(2) else capacity)}},
                  claim["metadata"]["namespace"])

    reconcile(api, "persistentvolumeclaims", resize)


def snapshotter(api: Api, driver: Driver, options: argparse.Namespace) -> None:
    def synchronize(content: Object) -> None:
        path = f"volumesnapshotcontents/{name(content)}"
        handle = field(content, "status.snapshotHandle")
        if standin_groups.is_member(content):
            return
        if field(content, "metadata.deletionTimestamp"):
            if handle:
                driver.call("Controller/DeleteSnapshot", (1, handle))
            api.patch(path, {"metadata": {"finalizers": []}})
        elif not field(content, "status.readyToUse"):
            snapshot = driver.call(
                "Controller/CreateSnapshot", (1, content["spec"]["source"]["volumeHandle"]),
                (2, name(content).replace("snapcontent", "snapshot"))).message(1)
            api.patch(f"{path}/status", {"status": {
                "snapshotHandle": snapshot.string(2), "readyToUse": bool(snapshot.integer(5))}})

    if standin_options.GROUP_SNAPSHOTS in options.feature_gates:
        standin_groups.snapshotter(api, driver)
    reconcile(api, "volumesnapshotcontents", synchronize)


def snapshot_controller(api: Api, options: argparse.Namespace) -> None:
    def bind(snapshot: Object) -> None:
        spec, namespace = snapshot["spec"], snapshot["metadata"]["namespace"]
        content = f"snapcontent-{snapshot['metadata']['uid']}"
        if (field(snapshot, "status.readyToUse") or standin_groups.is_member(snapshot)
                or api.get(f"volumesnapshotcontents/{content}")):
            return
        claim = api.get(f"persistentvolumeclaims/{spec['source']['persistentVolumeClaimName']}",
                        namespace)
        volume = api.get(f"persistentvolumes/{claim['spec']['volumeName']}")
        api.create("volumesnapshotcontents", {
            "apiVersion": SNAPSHOT_API, "kind": "VolumeSnapshotContent",
            "metadata": {"name": content, "finalizers": [FINALIZER]},
            "spec": {
                "driver": api.get(
                    f"volumesnapshotclasses/{spec['volumeSnapshotClassName']}")["driver"],
                "source": {"volumeHandle": volume["spec"]["csi"]["volumeHandle"]},
                "volumeSnapshotRef": reference(snapshot, SNAPSHOT_API, "VolumeSnapshot")}})

    def follow(content: Object) -> None:
        owner = content["spec"]["volumeSnapshotRef"]
        path = f"volumesnapshots/{owner['name']}"
        if field(api.get(path, owner["namespace"]), "metadata.uid") != owner["uid"]:
            api.delete(f"volumesnapshotcontents/{name(content)}")
        elif field(content, "status.readyToUse"):
            api.patch(f"{path}/status", {"status": {
                "boundVolumeSnapshotContentName": name(content), "readyToUse": True}},
                owner["namespace"])

    if standin_options.GROUP_SNAPSHOTS in options.feature_gates:
        standin_groups.snapshot_controller(api)
    reconcile(api, "volumesnapshots", bind)
    reconcile(api, "volumesnapshotcontents", follow)


def registrar(driver: Driver, endpoint: str) -> None:
    """Serves the kubelet's plugin registration service."""
    def get_info(*_: object) -> bytes:
        return encode((1, "CSIPlugin"), (2, driver.name), (3, endpoint), (4, "1.0.0"))

    def notify(request: bytes, _: object) -> bytes:
        status = Message(request)
        print("registered" if status.integer(1) else status.string(2), flush=True)
        return b""

    server = grpc.server(concurrent.futures.ThreadPoolExecutor(1), [
        grpc.method_handlers_generic_handler("pluginregistration.Registration", {
            "GetInfo": grpc.unary_unary_rpc_method_handler(get_info),
            "NotifyRegistrationStatus": grpc.unary_unary_rpc_method_handler(notify)})])
    server.add_insecure_port(f"unix:///registration/{driver.name}-reg.sock")
    server.start()
    server.wait_for_termination()


CONTROLLER_SIDECARS = {"csi-provisioner": provisioner, "csi-attacher": attacher,
                       "csi-resizer": resizer, "csi-snapshotter": snapshotter}


def main() -> None:
    options = standin_options.parse()
    if options.program == "snapshot-controller":
        snapshot_controller(Api(pathlib.Path(options.kubeconfig).parent), options)
    elif options.program == "csi-node-driver-registrar":
        registrar(Driver(options.csi_address), options.kubelet_registration_path)
    else:
        api = Api(pathlib.Path("/var/run/secrets/kubernetes.io/serviceaccount"))
        CONTROLLER_SIDECARS[options.program](api, Driver(options.csi_address), options)


if __name__ == "__main__":
    main()
