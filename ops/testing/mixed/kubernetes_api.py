"""A model of the Kubernetes API server, with as much as `ashlar csi-failover` needs."""

import http.server
import itertools
import json
import pathlib
import ssl
import threading
import urllib.parse
from collections.abc import Callable

from ..harness.daemons import LOOPBACK
from ..harness.processes import run
from .commands import Json

NAMESPACE = "ashlar"


class KubernetesApi(http.server.HTTPServer):
    """Answers one request at a time. All objects are in one namespace."""

    def __init__(self, account: pathlib.Path) -> None:
        """Writes the files of a service account to a new directory."""
        super().__init__((LOOPBACK, 0), _Handler)
        self.objects: dict[tuple[str, str], Json] = {}  # by resource and name
        self.available: Callable[[], bool] = lambda: True
        self._versions = itertools.count(1)
        self.environment = {"KUBERNETES_SERVICE_HOST": LOOPBACK,
                            "KUBERNETES_SERVICE_PORT": str(self.server_port)}
        account.mkdir()
        (account / "token").write_text("token")
        (account / "namespace").write_text(NAMESPACE)
        run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=kubernetes",
            "-addext", f"subjectAltName=IP:{LOOPBACK}", "-keyout", account / "key.pem",
            "-out", account / "ca.crt")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(account / "ca.crt", account / "key.pem")
        self.socket = context.wrap_socket(self.socket, server_side=True)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def server_close(self) -> None:
        self.shutdown()
        super().server_close()

    def put(self, resource: str, name: str, content: Json) -> Json:
        metadata = content.get("metadata", {}) | {
            "name": name, "namespace": "" if resource == "nodes" else NAMESPACE,
            "uid": f"{resource}-{name}", "resourceVersion": str(next(self._versions))}
        self.objects[resource, name] = content | {"metadata": metadata}
        return self.objects[resource, name]

    def answer(self, method: str, url: str, body: Json) -> tuple[int, Json]:
        parts = urllib.parse.urlsplit(url)
        words = parts.path.partition("/v1/")[2].split("/")
        resource, name, *_ = [*(words[2:] if words[0] == "namespaces" else words), ""]
        old = self.objects.get((resource, name))
        if not self.available():
            return 503, {"reason": "ServiceUnavailable"}
        if method == "POST":
            return 201, self.put(resource, body["metadata"]["name"], body)
        if not name:
            return 200, {"items": self._list(resource, dict(urllib.parse.parse_qsl(parts.query)))}
        if old is None:
            return 404, {"reason": "NotFound"}
        if method == "PUT":
            if body["metadata"]["resourceVersion"] != old["metadata"]["resourceVersion"]:
                return 409, {"reason": "Conflict"}
            return 200, self.put(resource, name, body)
        if method == "DELETE":
            del self.objects[resource, name]
        return 200, old

    def _list(self, resource: str, query: dict[str, str]) -> list[Json]:
        """Ignores field selectors, because all pods are on one node."""
        label = query.get("labelSelector")
        return [content for (kind, _), content in self.objects.copy().items() if kind == resource
                and (not label or label in content["metadata"].get("labels", {}))]


class _Handler(http.server.BaseHTTPRequestHandler):
    server: KubernetesApi

    def _serve(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        status, answer = self.server.answer(self.command, self.path, json.loads(body or "{}"))
        content = json.dumps(answer).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    do_GET = do_POST = do_PUT = do_DELETE = _serve

    def log_message(self, *_: object) -> None:
        """The log of `ashlar csi-failover` has each failed request."""
