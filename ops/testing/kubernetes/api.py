"""A client of the Kubernetes API, for the test and for the stand-in sidecars."""

import json
import pathlib
import ssl
import urllib.error
import urllib.request
from typing import Any

Object = dict[str, Any]

ADDRESS = "10.96.0.1"
_GROUPS = {
    "apis/apps/v1": ("daemonsets", "deployments", "statefulsets"),
    "apis/storage.k8s.io/v1": ("csinodes", "storageclasses", "volumeattachments"),
    "apis/snapshot.storage.k8s.io/v1": (
        "volumesnapshotclasses", "volumesnapshotcontents", "volumesnapshots"),
    "apis/groupsnapshot.storage.k8s.io/v1": (
        "volumegroupsnapshotclasses", "volumegroupsnapshotcontents", "volumegroupsnapshots"),
}


class Api:
    """Addresses an object as 'RESOURCE/NAME', with a namespace unless it is cluster-wide."""

    def __init__(self, credentials: pathlib.Path) -> None:
        """The directory contains 'ca.crt' and 'token', like that of a service account."""
        self._token = credentials / "token"
        context = ssl.create_default_context(cafile=credentials / "ca.crt")
        self._opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))

    def _open(self, method: str, path: str, namespace: str, body: Object | None = None) -> Any:
        resource = path.partition("?")[0].partition("/")[0]
        group = next((group for group, all_ in _GROUPS.items() if resource in all_), "api/v1")
        scope = f"namespaces/{namespace}/" if namespace else ""
        return self._request(method, f"{group}/{scope}{path}", body)

    def _request(self, method: str, url: str, body: Object | None = None) -> Any:
        media = "application/merge-patch+json" if method == "PATCH" else "application/json"
        return self._opener.open(urllib.request.Request(
            f"https://{ADDRESS}/{url}", method=method,
            data=None if body is None else json.dumps(body).encode(),
            headers={"Authorization": f"Bearer {self._token.read_text()}", "Content-Type": media}),
            timeout=120)

    def offers(self, api_version: str, resource: str) -> bool:
        try:
            with self._request("GET", f"apis/{api_version}") as reply:
                return any(each["name"] == resource for each in json.load(reply)["resources"])
        except urllib.error.HTTPError:
            return False

    def text(self, path: str, namespace: str = "") -> str:
        with self._open("GET", path, namespace) as reply:
            return str(reply.read().decode(errors="replace"))

    def get(self, path: str, namespace: str = "") -> Object:
        """Returns an empty object if there is none."""
        try:
            return dict(json.loads(self.text(path, namespace)))
        except urllib.error.HTTPError as failure:
            if failure.code != 404:
                raise
            return {}

    def items(self, resource: str, namespace: str = "") -> list[Object]:
        return list(self.get(resource, namespace).get("items", []))

    def create(self, resource: str, body: Object, namespace: str = "") -> None:
        self._open("POST", resource, namespace, body).close()

    def patch(self, path: str, body: Object, namespace: str = "") -> None:
        self._open("PATCH", path, namespace, body).close()

    def delete(self, path: str, namespace: str = "") -> None:
        self._open("DELETE", path, namespace).close()

    def await_change(self, resource: str, listing: Object, seconds: int) -> None:
        """Returns when an object has changed since the listing, or after the given time."""
        version = listing["metadata"]["resourceVersion"]
        query = f"watch=true&resourceVersion={version}&timeoutSeconds={seconds}"
        with self._open("GET", f"{resource}?{query}", "") as events:
            events.readline()


def field(root: Object, path: str) -> Any:
    """Returns the value at a path such as 'status.phase', or None."""
    value: Any = root
    for name in path.split("."):
        value = (value or {}).get(name)
    return value


def is_ready(pod_or_node: Object) -> bool:
    return not field(pod_or_node, "metadata.deletionTimestamp") and any(
        condition["type"] == "Ready" and condition["status"] == "True"
        for condition in field(pod_or_node, "status.conditions") or [])
