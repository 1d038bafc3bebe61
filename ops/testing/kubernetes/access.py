"""Checks what a pod without credentials can read from a release with the default values."""

import base64
import re
import secrets
import subprocess

from ..harness.processes import check
from .cluster import NODES, attempt, run
from .release import NAMESPACE, Release, image_version
from .scenarios import applications, scenario

POD = "stranger"


def in_pod(script: str, stdin: str = "") -> subprocess.CompletedProcess[str]:
    return attempt("kubectl", "exec", "--stdin", POD, "--", "bash", "-ec", script, stdin=stdin)


def read_nbd(address: str, volume: str, tls: bool) -> subprocess.CompletedProcess[str]:
    """Prints the volume's first bytes. With TLS, the client uses the files in /tmp/tls."""
    objects = "--object tls-creds-x509,id=tls,endpoint=client,dir=/tmp/tls" if tls else ""
    options = ",tls-creds=tls,tls-hostname=ashlar-server" if tls else ""
    return in_pod(f"qemu-img convert {objects} --image-opts"
                  f" driver=nbd,host={address},port=10809,export={volume}{options} /tmp/copy;"
                  " head -c 64 /tmp/copy")


def scrape(address: str, token: str) -> str:
    """Returns the status line with which a server answers a request for its metrics."""
    request = f"GET /metrics HTTP/1.0\r\nAuthorization: Bearer {token}\r\n\r\n"
    return in_pod(f"exec 3<>/dev/tcp/{address}/9501; cat >&3; head -1 <&3", request).stdout


def metrics_token(release: Release) -> str:
    data = release.api.get("secrets/ashlar-metrics", NAMESPACE)["data"]
    return base64.b64decode(data["token"]).decode()


def give(release: Release, files: dict[str, str]) -> None:
    """Copies entries of the generated Secret into the pod."""
    data = release.api.get("secrets/ashlar-credentials", NAMESPACE)["data"]
    for key, file in files.items():
        copied = in_pod(f"mkdir -p /tmp/tls; cat >/tmp/tls/{file}",
                        base64.b64decode(data[key]).decode())
        check(copied.returncode == 0, copied.stderr)


@scenario
def closed(release: Release) -> None:
    with applications(release) as apps:
        release.upgrade()
        content = secrets.token_hex(32)
        apps.claim("data", "16Mi", volumeMode="Block")
        apps.start("owner", "data", NODES[0], "sh", "-ec",
                   f"echo {content} | dd of=/data conv=fsync")
        release.api.create("pods", {"metadata": {"name": POD}, "spec": {"containers": [{
            "name": "app", "image": f"localhost/ashlar:{image_version()}",
            "command": ["sleep", "1000d"]}]}}, "default")
        apps.await_success("owner")
        apps.await_running(POD)
        # Unlike the volume, its snapshot is never restricted to a node.
        volume = release.api.get("persistentvolumeclaims/data", "default")["spec"]["volumeName"]
        snapshot = f"{volume}@readable"
        release.ashlar("snapshot", "create", snapshot)
        servers = [pod["status"]["podIP"] for pod in release.pods()
                   if pod["metadata"]["labels"]["app"] == "ashlar-server"]
        check(len(servers) == len(NODES), f"the servers are {servers}")

        give(release, {"ca.crt": "ca-cert.pem"})  # it is no secret
        for address in servers:
            for tls in (False, True):
                result = read_nbd(address, snapshot, tls)
                check(result.returncode != 0 and bool(re.search("TLS|Failed to", result.stderr)),
                      f"{address} does not refuse an anonymous NBD client: {result}")
            for port in (4420, 8009):
                check("Connection refused" in in_pod(f": </dev/tcp/{address}/{port}").stderr,
                      f"{address} listens for NVMe hosts on port {port}")
            check(" 401 " in scrape(address, "guess"), f"{address} shows its metrics to any pod")
            check(" 200 " in scrape(address, metrics_token(release)),
                  f"{address} refuses the token for its metrics")
        give(release, {"tls.crt": "client-cert.pem", "tls.key": "client-key.pem"})
        for address in servers:
            result = read_nbd(address, snapshot, True)
            check(result.stdout == content, f"{address} refuses the certificate: {result}")
        release.ashlar("snapshot", "delete", snapshot)

        apps.claim("shared", accessModes=["ReadWriteMany"])
        apps.await_warning("persistentvolumeclaims", "shared", "share.trustedNetwork=true")
        listed = run("kubectl", "get", "pods,services", f"--namespace={NAMESPACE}", "--output=name",
                     "--selector=csi.ashlar.io/share")
        check(not listed, f"an NFS server runs without consent: {listed}")
