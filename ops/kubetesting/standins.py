"""Stand-ins for Kubernetes' CSI sidecars and its snapshot controller, which have no package.

    python3 -m kubetesting.standins PROGRAM [the real program's options]

They run in the chart's containers, with its service accounts and sockets. They implement what the
scenarios need: no topology, capacity, leader election or group snapshots. The numbers are the field
numbers of csi.proto.
"""

import argparse
import concurrent.futures
import datetime
import pathlib
import re
import threading
import time
from collections.abc import Callable

import grpc
from harness.protobuf import Message, Value, encode

from .api import Api, Object, field

FINALIZER = "stand-in.ashlar.io/in-use"
ACCESS_MODES = {"ReadWriteOnce": 1, "ReadWriteOncePod": 1, "ReadOnlyMany": 3, "ReadWriteMany": 5}
UNITS = {"": 1, "k": 10**3, "M": 10**6, "G": 10**9, "Ki": 1 << 10, "Mi": 1 << 20, "Gi": 1 << 30}
RETRY_SECONDS = 2
SNAPSHOT_API = "snapshot.storage.k8s.io/v1"


class Driver:
    def __init__(self, socket: str) -> None:
        self._channel = grpc.insecure_channel(
            f"unix://{socket.removeprefix('unix://')}",
            [("grpc.default_authority", "localhost"), ("grpc.max_reconnect_backoff_ms", 1000)])
        while not self.call("Identity/Probe").message(1).integer(1):
            time.sleep(1)
        self.name = self.call("Identity/GetPluginInfo").string(1)

    def call(self, method: str, *fields: tuple[int, Value]) -> Message:
        stub = self._channel.unary_unary(f"/csi.v1.{method}")
        limit = None if method.startswith("Identity") else 60
        return Message(stub(encode(*fields), timeout=limit, wait_for_ready=True))


def reconcile(api: Api, resource: str, action: Callable[[Object], None]) -> None:
    """Starts a thread that applies the action to all objects, after each change and regularly."""
    def loop() -> None:
        while True:
            try:
                listing = api.get(resource)
                for item in listing.get("items", []):
                    try:
                        action(item)
                    except (OSError, LookupError, grpc.RpcError) as failure:
                        print(f"{resource}/{name(item)}: {failure!r}", flush=True)
                api.await_change(resource, listing, RETRY_SECONDS)
            except (OSError, LookupError) as failure:
                print(f"{resource}: {failure!r}", flush=True)
                time.sleep(RETRY_SECONDS)

    threading.Thread(target=loop).start()


def name(item: Object) -> str:
    return str(item["metadata"]["name"])


def reference(item: Object, api_version: str, kind: str) -> Object:
    return {"apiVersion": api_version, "kind": kind,
            **{key: item["metadata"][key] for key in ("namespace", "name", "uid")}}


def size(quantity: str) -> int:
    _, digits, unit = re.split(r"(\d+)", quantity)
    return int(digits) * UNITS[unit]


def capability(spec: Object, file_system: str) -> bytes:
    access = (1, b"") if spec["volumeMode"] == "Block" else (2, encode((1, file_system)))
    return encode(access, (3, encode((1, ACCESS_MODES[spec["accessModes"][0]]))))


def provisioner(api: Api, driver: Driver, options: argparse.Namespace) -> None:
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
        if (annotations.get("volume.kubernetes.io/storage-provisioner") != driver.name
                or spec.get("volumeName") or api.get(f"persistentvolumes/{volume}")):
            return
        storage_class = api.get(f"storageclasses/{spec['storageClassName']}")
        parameters = storage_class.get("parameters", {})
        file_system = parameters.pop("csi.storage.k8s.io/fstype", options.default_fstype)
        owner = reference(claim, "v1", "PersistentVolumeClaim")
        try:
            created = driver.call(
                "Controller/CreateVolume", (1, volume),
                (2, encode((1, size(spec["resources"]["requests"]["storage"])))),
                (3, capability(spec, file_system)), (4, parameters), *source(claim)).message(1)
        except grpc.RpcError as failure:
            now = datetime.datetime.now(datetime.timezone.utc).strftime("%FT%TZ")
            api.create("events", {
                "metadata": {"generateName": f"{name(claim)}."}, "involvedObject": owner,
                "type": "Warning", "reason": "ProvisioningFailed", "lastTimestamp": now,
                "message": f"{failure.code().name}: {failure.details()}"}, owner["namespace"])
            raise
        csi = {"driver": driver.name, "volumeHandle": created.string(2),
               "volumeAttributes": created.map(3)}
        api.create("persistentvolumes", {
            "metadata": {"name": volume,
                         "annotations": {"pv.kubernetes.io/provisioned-by": driver.name}},
            "spec": {"claimRef": owner, "capacity": {"storage": str(created.integer(1))},
                     "csi": csi if spec["volumeMode"] == "Block" else csi | {"fsType": file_system},
                     "persistentVolumeReclaimPolicy": storage_class["reclaimPolicy"],
                     "mountOptions": storage_class.get("mountOptions"),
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

    reconcile(api, "persistentvolumeclaims", provision)
    reconcile(api, "persistentvolumes", delete)


def attacher(api: Api, driver: Driver, _: argparse.Namespace) -> None:
    def attach(attachment: Object) -> None:
        path, spec = f"volumeattachments/{name(attachment)}", attachment["spec"]
        deleted = field(attachment, "metadata.deletionTimestamp")
        if field(attachment, "status.attached") and not deleted:
            return
        volume = api.get(f"persistentvolumes/{spec['source']['persistentVolumeName']}")["spec"]
        node = (api.get(f"csinodes/{spec['nodeName']}")["spec"]["drivers"] or [])[0]["nodeID"]
        ids = (1, volume["csi"]["volumeHandle"]), (2, node)
        if deleted:
            driver.call("Controller/ControllerUnpublishVolume", *ids)
            api.patch(path, {"metadata": {"finalizers": []}})
            return
        api.patch(path, {"metadata": {"finalizers": [FINALIZER]}})
        try:
            published = driver.call(
                "Controller/ControllerPublishVolume", *ids,
                (3, capability(volume, volume["csi"].get("fsType", ""))),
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
        grown = driver.call(
            "Controller/ControllerExpandVolume", (1, api.get(path)["spec"]["csi"]["volumeHandle"]),
            (2, encode((1, size(wanted)))))
        capacity = {"capacity": {"storage": str(grown.integer(1))}}
        api.patch(path, {"spec": capacity})
        pending = {"allocatedResourceStatuses": {"storage": "NodeResizePending"}}
        api.patch(f"persistentvolumeclaims/{name(claim)}/status",
                  {"status": {"allocatedResources": {"storage": wanted},
                              **(pending if grown.integer(2) else capacity)}},
                  claim["metadata"]["namespace"])

    reconcile(api, "persistentvolumeclaims", resize)


def snapshotter(api: Api, driver: Driver, _: argparse.Namespace) -> None:
    def synchronize(content: Object) -> None:
        path = f"volumesnapshotcontents/{name(content)}"
        handle = field(content, "status.snapshotHandle")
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

    reconcile(api, "volumesnapshotcontents", synchronize)


def snapshot_controller(api: Api) -> None:
    def bind(snapshot: Object) -> None:
        spec, namespace = snapshot["spec"], snapshot["metadata"]["namespace"]
        content = f"snapcontent-{snapshot['metadata']['uid']}"
        if field(snapshot, "status.readyToUse") or api.get(f"volumesnapshotcontents/{content}"):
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
    parser = argparse.ArgumentParser(allow_abbrev=False)
    parser.add_argument("program")
    for option in ("csi-address", "kubelet-registration-path", "default-fstype", "kubeconfig"):
        parser.add_argument(f"--{option}", default="")
    options, _ = parser.parse_known_args()
    if options.program == "snapshot-controller":
        snapshot_controller(Api(pathlib.Path(options.kubeconfig).parent))
    elif options.program == "csi-node-driver-registrar":
        registrar(Driver(options.csi_address), options.kubelet_registration_path)
    else:
        api = Api(pathlib.Path("/var/run/secrets/kubernetes.io/serviceaccount"))
        CONTROLLER_SIDECARS[options.program](api, Driver(options.csi_address), options)


if __name__ == "__main__":
    main()
