"""Builds container images from this machine's files, and unpacks images for the nodes."""

import hashlib
import io
import json
import pathlib
import platform
import re
import tarfile
from collections.abc import Iterable

from ..harness.processes import Process
from .api import Object
from .cluster import ENV, HOME, NODES, run

BUSYBOX = pathlib.Path("/bin/busybox")
OCI = "application/vnd.oci.image"


def layer(files: dict[str, pathlib.Path], links: dict[str, str] | None = None) -> bytes:
    """Returns a layer with these files and directories, and with symbolic links."""
    def wanted(entry: tarfile.TarInfo) -> tarfile.TarInfo | None:
        return None if re.search(r"/(config-3[^/]*|test|sitecustomize.py)$", entry.name) else entry

    content = io.BytesIO()
    with tarfile.open(fileobj=content, mode="w", dereference=True) as tar:
        for name, source in files.items():
            tar.add(source, name.lstrip("/"), filter=wanted)
        for name, target in (links or {}).items():
            link = tarfile.TarInfo(name.lstrip("/"))
            link.type, link.linkname = tarfile.SYMTYPE, target
            tar.addfile(link)
    return content.getvalue()


def libraries(programs: Iterable[pathlib.Path]) -> dict[str, pathlib.Path]:
    """Returns the shared libraries that the programs load."""
    paths = re.findall(r"(/\S+) \(0x", run("ldd", *programs))
    return {path: pathlib.Path(path) for path in paths}


def busybox_layer() -> bytes:
    applets = set(run(BUSYBOX, "--list").split()) - {"busybox"}
    return layer({"/bin/busybox": BUSYBOX}, {f"/bin/{applet}": "busybox" for applet in applets})


def archive(name: str, layers: list[bytes], entry_points: dict[str, list[str]]) -> pathlib.Path:
    """Writes an OCI archive with images that differ only in their names and entry points."""
    file = HOME / f"{name}.tar"
    with tarfile.open(file, "w") as tar:
        def add(name: str, content: bytes) -> None:
            entry = tarfile.TarInfo(name)
            entry.size = len(content)
            tar.addfile(entry, io.BytesIO(content))

        def blob(media_type: str, value: bytes | Object) -> Object:
            content = value if isinstance(value, bytes) else json.dumps(value).encode()
            digest = hashlib.sha256(content).hexdigest()
            add(f"blobs/sha256/{digest}", content)
            return {"mediaType": f"{OCI}.{media_type}", "digest": f"sha256:{digest}",
                    "size": len(content)}

        stored = [blob("layer.v1.tar", each) for each in layers]
        manifests = []
        for image, entry_point in entry_points.items():
            config = blob("config.v1+json", {
                "os": "linux", "architecture": {"x86_64": "amd64"}.get(platform.machine(), "arm64"),
                "config": {"Entrypoint": entry_point, "Env": ["PATH=/bin:/usr/bin"]},
                "rootfs": {"type": "layers", "diff_ids": [each["digest"] for each in stored]}})
            manifest = blob("manifest.v1+json", {
                "schemaVersion": 2, "config": config, "layers": stored})
            manifests.append(manifest | {"annotations": {"io.containerd.image.name": image}})
        add("oci-layout", b'{"imageLayoutVersion": "1.0.0"}')
        add("index.json", json.dumps({"schemaVersion": 2, "manifests": manifests}).encode())
    return file


def unpack(archives: list[pathlib.Path], logs: pathlib.Path) -> None:
    """Unpacks the images once, and gives each node hard links to them before it starts."""
    store, socket, config = HOME / "images", HOME / "images.sock", HOME / "images.toml"
    config.write_text('''version = 2
        disabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt",
                            "io.containerd.snapshotter.v1.aufs"]''')
    containerd = Process(["containerd", "--config", config, "--root", store, "--address", socket],
                         logs / "images.log", ENV)
    containerd.runs_until("it listens", socket.exists)
    for each in archives:
        run("ctr", "--address", socket, "--namespace", "k8s.io", "images", "import", each)
    containerd.kill()
    for node in NODES:
        copy = HOME / node / "containerd"
        copy.parent.mkdir(exist_ok=True)
        run("cp", "--archive", "--link", store, copy)
        for database in store.glob("*/*.db"):
            run("cp", "--remove-destination", database, copy / database.relative_to(store))
