"""The claims and pods of the scenarios, in the namespace 'default'."""

import pathlib

from ..harness.processes import check
from .api import Api, Object, field, is_ready
from .cluster import run
from .release import BUSYBOX_IMAGE, wait

NAMESPACE = "default"
WRITER = pathlib.Path(__file__).with_name("writer.sh").read_text()


class Applications:
    def __init__(self, api: Api) -> None:
        self._api = api

    def create_class(self, name: str, parameters: dict[str, str], *mount_options: str) -> None:
        if not self._api.get(f"storageclasses/{name}"):
            self._api.create("storageclasses", {
                "metadata": {"name": name}, "provisioner": "csi.ashlar.io",
                "parameters": parameters, "allowVolumeExpansion": True,
                "mountOptions": mount_options})

    def claim(self, name: str, storage: str = "64Mi", **spec: object) -> None:
        self._api.create("persistentvolumeclaims", {
            "metadata": {"name": name},
            "spec": {"storageClassName": "ashlar", "accessModes": ["ReadWriteOnce"],
                     "resources": {"requests": {"storage": storage}}, **spec}}, NAMESPACE)

    def start(self, name: str, claim: str, node: str, *command: str,
              read_only: bool = False) -> None:
        """Starts a pod that has the claim at /data, as a directory or as a block device."""
        spec = self._api.get(f"persistentvolumeclaims/{claim}", NAMESPACE)["spec"]
        use = ({"volumeDevices": [{"name": "data", "devicePath": "/data"}]}
               if spec["volumeMode"] == "Block"
               else {"volumeMounts": [{"name": "data", "mountPath": "/data"}]})
        self._api.create("pods", {
            "metadata": {"name": name},
            "spec": {"restartPolicy": "Never", "nodeSelector": {"kubernetes.io/hostname": node},
                     "containers": [{"name": "app", "image": BUSYBOX_IMAGE, **use,
                                     "command": command or ["sleep", "1000d"]}],
                     "volumes": [{"name": "data", "persistentVolumeClaim": {
                         "claimName": claim, "readOnly": read_only}}]}}, NAMESPACE)

    def start_set(self, name: str, claim: str, node: str, script: str, *volumes: Object) -> Object:
        """Starts a StatefulSet whose pod prefers the node, and returns that pod once it has one."""
        labels = {"app": name}
        affinity = {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [{
            "weight": 100, "preference": {"matchFields": [
                {"key": "metadata.name", "operator": "In", "values": [node]}]}}]}}
        every = [{"name": "data", "persistentVolumeClaim": {"claimName": claim}}, *volumes]
        mounts = [{"name": each["name"], "mountPath": f"/{each['name']}"} for each in every]
        self._api.create("statefulsets", {"metadata": {"name": name}, "spec": {
            "selector": {"matchLabels": labels}, "template": {
                "metadata": {"labels": labels},
                "spec": {"affinity": affinity, "terminationGracePeriodSeconds": 1, "volumes": every,
                         "containers": [{"name": "app", "image": BUSYBOX_IMAGE,
                                         "command": ["sh", "-ec", script],
                                         "volumeMounts": mounts}]}}}}, NAMESPACE)
        wait(f"{name} has a node", lambda: field(self.pod(f"{name}-0"), "spec.nodeName"))
        pod = self.pod(f"{name}-0")
        check(pod["spec"]["nodeName"] == node, f"{name} did not start on {node}")
        return pod

    def pod(self, name: str) -> Object:
        return self._api.get(f"pods/{name}", NAMESPACE)

    def phase(self, pod: str) -> str:
        """Fails if the pod has failed."""
        phase = str(field(self._api.get(f"pods/{pod}", NAMESPACE), "status.phase"))
        if phase == "Failed":
            check(False, f"the pod {pod} failed: {self.log(pod)[-500:]}")
        return phase

    def await_running(self, pod: str) -> None:
        wait(f"the pod {pod} runs",
             lambda: self.phase(pod) and is_ready(self._api.get(f"pods/{pod}", NAMESPACE)))

    def await_success(self, pod: str) -> None:
        wait(f"the pod {pod} succeeds", lambda: self.phase(pod) == "Succeeded")

    def await_bound(self, claim: str) -> None:
        wait(f"the claim {claim} is bound", lambda: "Bound" == field(
            self._api.get(f"persistentvolumeclaims/{claim}", NAMESPACE), "status.phase"))

    def await_warning(self, resource: str, name: str, *phrases: str) -> None:
        """Waits for an event of this object that has all the phrases, and prints it."""
        self.await_warning_about(self._api.get(f"{resource}/{name}", NAMESPACE), *phrases)

    def await_warning_about(self, item: Object, *phrases: str) -> None:
        """The object may have been deleted."""
        name, uid = item["metadata"]["name"], item["metadata"]["uid"]
        query = f"events?fieldSelector=type=Warning,involvedObject.uid={uid}"

        def matches() -> list[str]:
            return [event["message"] for event in self._api.items(query, NAMESPACE)
                    if all(phrase in event["message"] for phrase in phrases)]

        wait(f"{name} has a warning with {phrases}", matches)
        print(f"  event: {matches()[0]}", flush=True)

    def shell(self, pod: str, script: str) -> str:
        return run("kubectl", "exec", pod, "--", "sh", "-ec", script)

    def log(self, pod: str) -> str:
        return self._api.text(f"pods/{pod}/log", NAMESPACE)

    def delete_pod(self, name: str) -> None:
        self._api.delete(f"pods/{name}?gracePeriodSeconds=1", NAMESPACE)

    def delete_all(self) -> None:
        """Returns when Kubernetes has also deleted the volumes and snapshots."""
        for resource in ("statefulsets", "pods", "volumegroupsnapshots", "volumesnapshots",
                         "persistentvolumeclaims"):
            self._api.delete(f"{resource}?gracePeriodSeconds=1", NAMESPACE)

        def remaining() -> list[Object]:
            volumes = [each for each in self._api.items("persistentvolumes")
                       if "csi" in each["spec"]]
            return [*volumes, *self._api.items("volumesnapshotcontents"),
                    *self._api.items("volumegroupsnapshotcontents"),
                    *self._api.items("pods", NAMESPACE),
                    *self._api.items("persistentvolumeclaims", NAMESPACE)]

        wait("the pods, volumes and snapshots are deleted", lambda: not remaining())


class Writer:
    """A pod that runs writer.sh on a new claim."""

    def __init__(self, applications: Applications, node: str, name: str = "writer") -> None:
        self._applications, self._name = applications, name
        applications.claim(name)
        applications.start(name, name, node, "sh", "-c", WRITER)
        applications.await_running(name)
        self.await_progress()

    def _records(self) -> list[list[str]]:
        lines = self._applications.log(self._name).splitlines()
        self._applications.phase(self._name)
        return [line.split() for line in lines]

    def await_progress(self) -> None:
        before = len(self._records())
        wait("the writer continues", lambda: len(self._records()) > before + 1)

    def stop_and_verify(self, node: str) -> None:
        """Reads the records on another node, so that none comes from a page cache."""
        self.verify(node, self.stop())

    def stop(self) -> str:
        """Deletes the pod, and returns the number of its last record."""
        self.await_progress()
        self._applications.shell(self._name, "(sleep 1; touch /tmp/stop) >&- 2>&- &")
        self._applications.await_success(self._name)
        records = self._records()
        times = [float(uptime) for uptime, _ in records]
        pause = max(later - earlier for earlier, later in zip(times, times[1:]))
        print(f"  {len(records)} records without an error; longest pause {pause:.1f} s", flush=True)
        self._applications.delete_pod(self._name)
        return records[-1][1]

    def verify(self, node: str, last_record: str) -> None:
        reader = f"{self._name}-reader"
        self._applications.start(reader, self._name, node, "sh", "-c", WRITER, "-", last_record)
        self._applications.await_success(reader)
