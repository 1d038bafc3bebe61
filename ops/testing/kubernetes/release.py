"""Installs and upgrades the chart, with all of Ashlar inside Kubernetes."""

import json
import pathlib
import re
import secrets
from collections.abc import Callable

from ..harness import TARGET
from ..harness.processes import await_true, check
from . import images, page, sidecars
from .api import Api, Object, field, is_ready
from .cluster import HOME, NODES, PAUSE_IMAGE, attempt, run

CHART = TARGET.parent / "kubernetes" / "chart"
IMAGE_ARCHIVE = TARGET / "ashlar-image.tar"
BUSYBOX_IMAGE = "localhost/busybox:1"
NAMESPACE = "ashlar"
ASHLAR = ("kubectl", "exec", f"--namespace={NAMESPACE}", "ashlar-server-0", "--", "ashlar")
WORKLOADS = ("statefulsets/ashlar-metadata", "statefulsets/ashlar-server",
             "deployments/ashlar-controller", "daemonsets/ashlar-node",
             "deployments/ashlar-failover")
# The nodes have no NBD devices. The devices' capacity does not depend on the machine's free space.
VALUES = {
    "mode": "cluster", "metadata": {"nodes": NODES}, "node": {"attach": "fuse"},
    "server": {"nodes": [{"node": node, "devices": ["disk=256GiB"]} for node in NODES]},
    "image": {"pullPolicy": "Never"},
    "masterKey": {"secretName": "master-key"}}


def wait(what: str, condition: Callable[[], object]) -> None:
    await_true(what, condition, interval=0.3)


def image_version() -> str:
    version, = re.findall(r"^appVersion: (\S+)", (CHART / "Chart.yaml").read_text(), re.M)
    return str(version)


def prepare_images(real_sidecars: pathlib.Path | None, logs: pathlib.Path) -> None:
    """Busybox stands in for the pause image and for the applications in the manual's examples."""
    pause = ["sh", "-c", "trap exit TERM; sleep 1000d & wait"]
    busybox = images.archive("busybox", [images.busybox_layer()], {
        PAUSE_IMAGE: pause, **{name: [] for name in (BUSYBOX_IMAGE, *page.images())}})
    names = re.findall(r"\S+/csi-\S+:\S+", (CHART / "values.yaml").read_text())
    images.unpack([busybox, *sidecars.archives(names, real_sidecars), IMAGE_ARCHIVE], logs)


class Release:
    def __init__(self, api: Api, value_files: list[pathlib.Path]) -> None:
        self.api = api
        (HOME / "values.json").write_text(json.dumps(VALUES))
        self._values = [f"--values={file}" for file in (HOME / "values.json", *value_files)]
        self.settings: list[str] = []  # further options of each Helm command

    def helm(self, verb: str, *options: str) -> list[object]:
        return ["helm", verb, "ashlar", CHART, f"--namespace={NAMESPACE}", *self._values,
                *self.settings, *options]

    def create_namespace(self) -> None:
        if not self.api.get(f"namespaces/{NAMESPACE}"):
            self.api.create("namespaces", {"metadata": {"name": NAMESPACE}})
            self._create_secrets()

    def _create_secrets(self) -> None:
        names = f"DNS:*.ashlar-metadata.{NAMESPACE}.svc.cluster.local,DNS:ashlar-server"
        key, certificate = HOME / "tls.key", HOME / "tls.crt"
        run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
            "-nodes", "-subj", "/CN=ashlar", "-addext", f"subjectAltName={names}",
            "-keyout", key, "-out", certificate)
        contents = {"tls": {"tls.key": key.read_text(), "tls.crt": certificate.read_text(),
                            "ca.crt": certificate.read_text()},
                    "master-key": {"master.keys": f"first {secrets.token_hex(32)}\n"}}
        for name, files in contents.items():
            self.api.create("secrets", {"metadata": {"name": name}, "stringData": files}, NAMESPACE)

    def install(self) -> None:
        """Installs the chart unless it is installed, and waits until it is ready."""
        if not self.api.get(WORKLOADS[0], NAMESPACE):
            self.create_namespace()
            run(*self.helm("install"))
        self.await_ready()

    def upgrade(self, *settings: str) -> None:
        run(*self.helm("upgrade", *(f"--set={setting}" for setting in settings)))
        self.await_ready()

    def uninstall(self) -> None:
        """Keeps the data, the claims and the Secrets."""
        run("helm", "uninstall", "ashlar", f"--namespace={NAMESPACE}", "--ignore-not-found")
        wait("the chart's pods and volumes are deleted", lambda: not self.pods() and not
             self.api.items("persistentvolumes?labelSelector=app.kubernetes.io/name=ashlar"))

    def pods(self) -> list[Object]:
        """Returns the chart's pods, without the NFS servers."""
        return self.api.items("pods?labelSelector=app!=ashlar-share", NAMESPACE)

    def await_ready(self) -> None:
        for workload in WORKLOADS:
            wait(f"{workload} is up to date and ready", lambda: self._is_rolled_out(workload))
        wait("all pods of the chart are ready", lambda: all(map(is_ready, self.pods())))
        for node in NODES:
            wait(f"the driver is registered on {node}",
                 lambda: field(self.api.get(f"csinodes/{node}"), "spec.drivers"))

    def _is_rolled_out(self, path: str) -> bool:
        workload = self.api.get(path, NAMESPACE)
        if not workload:
            return path == WORKLOADS[-1]  # the chart of an earlier release has none
        status, wanted = workload["status"], workload["spec"].get("replicas", len(NODES))
        counts = (("updatedNumberScheduled", "numberReady") if workload["kind"] == "DaemonSet"
                  else ("replicas", "updatedReplicas", "readyReplicas"))
        return (status.get("observedGeneration") == workload["metadata"]["generation"]
                and all(status.get(count, 0) == wanted for count in counts))

    def check_no_restarts(self) -> None:
        """The real sidecars exit when the driver is slow to start, so only Ashlar's count."""
        for pod in self.pods():
            for container in pod["status"]["containerStatuses"]:
                check(container["restartCount"] == 0 or "/csi-" in container["image"],
                      f"{container['name']} in {pod['metadata']['name']} has restarted:"
                      f" {container['lastState']}")

    def ashlar(self, *words: str) -> str:
        return run(*ASHLAR, *words)

    def problems(self, kind: str) -> str:
        """Returns the messages of the cluster's problems of one kind."""
        status = attempt(*ASHLAR, "-o", "json", "status")
        return "\n".join(problem["message"] for problem in json.loads(status.stdout)["problems"]
                         if problem["kind"] == kind)
