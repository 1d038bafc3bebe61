"""What the stand-ins have in common: calls to the driver, and a loop over Kubernetes objects."""

import threading
import time
from collections.abc import Callable

import grpc
from ..harness.protobuf import Message, Value, encode
from .api import Api, Object

FINALIZER = "stand-in.ashlar.io/in-use"
SNAPSHOT_API = "snapshot.storage.k8s.io/v1"
RETRY_SECONDS = 2


class Driver:
    def __init__(self, socket: str) -> None:
        self._channel = grpc.insecure_channel(
            f"unix://{socket.removeprefix('unix://')}",
            [("grpc.default_authority", "localhost"), ("grpc.max_reconnect_backoff_ms", 1000)])
        while not self.call("Identity/Probe").message(1).integer(1):
            time.sleep(1)
        self.name = self.call("Identity/GetPluginInfo").string(1)

    def offers(self, method: str, capability: int) -> bool:
        """Whether the answer to a call for capabilities has the one with this number."""
        return any(each.message(1).integer(1) == capability
                   for each in self.call(method).messages(1))

    def call(self, method: str, *fields: tuple[int, Value]) -> Message:
        stub = self._channel.unary_unary(f"/csi.v1.{method}")
        limit = None if method.startswith("Identity") else 60
        return Message(stub(encode(*fields), timeout=limit, wait_for_ready=True))


def reconcile(api: Api, resource: str, action: Callable[[Object], None],
              remembered: Callable[[], dict[str, Object]] = dict) -> None:
    """Starts a thread that applies the action to all objects, after each change and regularly.

    It is also applied to the remembered objects, by UID, after they were deleted.
    """
    def loop() -> None:
        while True:
            try:
                listing = api.get(resource)
                listed = {item["metadata"]["uid"]: item for item in listing.get("items", [])}
                for item in (remembered() | listed).values():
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
