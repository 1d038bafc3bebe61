"""A guest that runs the CSI node plugin, and the calls that Kubernetes would make."""

import contextlib
import dataclasses
import pathlib
import socket
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence

import parts
from cluster import Failed
from guest import Guest
from shared_root import LIMIT, background, boot
from stage import Stage

sys.path.insert(0, str(parts.OPS))

from testing.harness.protobuf import Message, Value, encode  # noqa: E402

PLUGIN_PORT = 10000

WRITER, READER = 1, 3  # SINGLE_NODE_WRITER and MULTI_NODE_READER_ONLY
EXT4 = encode((2, encode((1, "ext4"))), (3, encode((1, WRITER))))
BLOCK = encode((1, b""), (3, encode((1, WRITER))))
READ_ONLY_BLOCK = encode((1, b""), (3, encode((1, READER))))


class Refused(Failed):
    """A CSI call has failed in the way that the caller expected."""


def call(target: str, method: str, *fields: tuple[int, Value], expected: str = "") -> Message:
    """Retries transient failures, as Kubernetes does, unless the message contains `expected`."""
    import grpc  # here, because guest-test must be able to report that it is missing
    deadline = time.monotonic() + LIMIT
    while True:
        with grpc.insecure_channel(target, [("grpc.enable_http_proxy", 0)]) as channel:
            try:
                return Message(channel.unary_unary(f"/csi.v1.{method}")(encode(*fields), LIMIT))
            except grpc.RpcError as failure:
                status = failure.code().name
                message = f"{method}: {status}: {failure.details()}"
        if expected and expected in message:
            raise Refused(message)
        if status not in ("UNAVAILABLE", "ABORTED") or time.monotonic() > deadline:
            raise Failed(message)
        time.sleep(1)


@dataclasses.dataclass
class Claim:
    """A volume that is published to the guest."""

    volume: str
    capability: bytes
    context: dict[str, str]

    @property
    def staging(self) -> str:
        return f"/run/staging/{self.volume}"

    def target(self, pod: str = "pod") -> str:
        return f"/run/{pod}/{self.volume}"


class Kubelet:
    """Drives the controller on this machine and the node plugin in the guest."""

    def __init__(self, guest: Guest, metadata: str, controller: str, plugin: str,
                 nvme: bool) -> None:
        self.guest, self.metadata = guest, metadata
        self.controller, self.plugin = controller, plugin
        self.attach = "nvme" if nvme else "kernel"
        self.node_id = "nqn.2026-12.io.ashlar:node:guest" if nvme else "node:guest"

    def do(self, command: str) -> str:
        return "\n".join(self.guest.do(command, LIMIT))

    def start_plugin(self) -> None:
        self.do(f"start_plugin {self.metadata} {self.attach}")

    def claim(self, volume: str, mib: int, capability: bytes) -> Claim:
        call(self.controller, "Controller/CreateVolume",
             (1, volume), (2, encode((1, mib << 20))), (3, BLOCK))
        return self.grant(volume, capability)

    def grant(self, volume: str, capability: bytes) -> Claim:
        published = call(self.controller, "Controller/ControllerPublishVolume",
                         (1, volume), (2, self.node_id), (3, capability))
        return Claim(volume, capability, published.map(1))

    def stage(self, claim: Claim, expected: str = "") -> None:
        call(self.plugin, "Node/NodeStageVolume",
             (1, claim.volume), (2, claim.context), (3, claim.staging), (4, claim.capability),
             expected=expected)

    def publish(self, claim: Claim, pod: str = "pod", read_only: bool = False) -> str:
        """Returns the path at which the guest's shell finds the volume."""
        call(self.plugin, "Node/NodePublishVolume",
             (1, claim.volume), (2, claim.context), (3, claim.staging), (4, claim.target(pod)),
             (5, claim.capability), (6, read_only))
        return f"/host{claim.target(pod)}"

    def use(self, claim: Claim) -> str:
        self.stage(claim)
        return self.publish(claim)

    def grow(self, claim: Claim, mib: int) -> None:
        size = encode((1, mib << 20))
        call(self.controller, "Controller/ControllerExpandVolume", (1, claim.volume), (2, size))
        call(self.plugin, "Node/NodeExpandVolume",
             (1, claim.volume), (2, claim.target()), (3, size))

    def abnormal(self, claim: Claim) -> bool:
        stats = call(self.plugin, "Node/NodeGetVolumeStats", (1, claim.volume), (2, claim.target()))
        return bool(stats.message(2).integer(1))

    def unpublish(self, claim: Claim, pod: str = "pod") -> None:
        call(self.plugin, "Node/NodeUnpublishVolume", (1, claim.volume), (2, claim.target(pod)))

    def revoke(self, claim: Claim) -> None:
        call(self.controller, "Controller/ControllerUnpublishVolume",
             (1, claim.volume), (2, self.node_id))

    def release(self, claim: Claim) -> None:
        self.unpublish(claim)
        call(self.plugin, "Node/NodeUnstageVolume", (1, claim.volume), (2, claim.staging))
        self.revoke(claim)


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return int(probe.getsockname()[1])


@contextlib.contextmanager
def node(stage: Stage, nvme: bool = False, modules: Sequence[str] = (),
         devices: Sequence[str] = ()) -> Iterator[Kubelet]:
    """Boots a node that has not loaded the NBD module, and starts its plugin."""
    metadata = stage.cluster.env["metadata"]
    with contextlib.ExitStack() as stack:
        scratch = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        controller = f"unix://{scratch}/csi.sock"
        stack.enter_context(background(
            stage.directory / "controller.log", scratch / "ready", parts.OPS / "bin" / "ashlar",
            "--metadata", metadata, "csi", "--mode", "controller", "--endpoint", controller,
            "--ready-file", scratch / "ready"))
        plugin = f"127.0.0.1:{free_port()}"
        guest = stack.enter_context(boot(
            stage, ("nvme_tcp",) if nvme else modules, f",hostfwd=tcp:{plugin}-:{PLUGIN_PORT}",
            devices))
        kubelet = Kubelet(guest, metadata, controller, plugin, nvme)
        kubelet.do(f"rmmod nbd && forward_to_plugin {PLUGIN_PORT}")
        kubelet.start_plugin()
        stage.say("the node plugin serves")
        yield kubelet
