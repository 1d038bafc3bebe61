"""Provides the images of the CSI sidecars, the snapshot controller and its resource definitions."""

import importlib.util
import pathlib
import sys
import sysconfig

from harness.processes import Process

from . import images
from .cluster import ENV, define_resource, run

PACKAGE = pathlib.Path(__file__).resolve().parent
STAND_IN = [sys.executable, "-m", "kubetesting.standins"]
# Process 1 of a container ignores SIGTERM unless it has a handler.
INIT = ["sh", "-c", 'trap exit TERM; "$@" & wait $!', "init"]


def archives(names: list[str], real: pathlib.Path | None) -> list[pathlib.Path]:
    """Returns images with these names: of the program in 'real', or else of its stand-in."""
    programs = {name: name.rpartition("/")[2].partition(":")[0] for name in names}
    binaries = {file.name: file for file in real.glob("csi-*")} if real else {}
    print("Real sidecars:", ", ".join(sorted(binaries)) or "none", flush=True)
    stand_ins = {name: [*INIT, *STAND_IN, program] for name, program in programs.items()
                 if program not in binaries}
    return [images.archive("stand-ins", [images.busybox_layer(), _python_layer()], stand_ins),
            *(images.archive(program, [images.layer({f"/bin/{program}": binaries[program]})],
                             {name: [program]})
              for name, program in programs.items() if program in binaries)]


def start_snapshot_controller(real: pathlib.Path | None, logs: pathlib.Path) -> None:
    if real:
        run("kubectl", "apply", "--server-side", "-f", real / "crds")
        run("kubectl", "wait", "--for=condition=Established", "--timeout=5m", "crd", "--all")
        controller = [str(real / "snapshot-controller")]
    else:
        for kind, plural, scope in (("VolumeSnapshot", "volumesnapshots", "Namespaced"),
                                    ("VolumeSnapshotClass", "volumesnapshotclasses", "Cluster"),
                                    ("VolumeSnapshotContent", "volumesnapshotcontents", "Cluster")):
            define_resource("snapshot.storage.k8s.io/v1", kind, plural, scope)
        controller = [*STAND_IN, "snapshot-controller"]
    Process([*controller, f"--kubeconfig={ENV['KUBECONFIG']}"], logs / "snapshot-controller.log",
            ENV | {"PYTHONPATH": str(PACKAGE.parent)})


def _python_layer() -> bytes:
    directories = [pathlib.Path(sysconfig.get_path("stdlib"))]
    for module in ("grpc", "six"):
        spec = importlib.util.find_spec(module)
        if spec and spec.origin:
            origin = pathlib.Path(spec.origin)
            directories.append(origin.parent if spec.submodule_search_locations else origin)
    python = pathlib.Path(sys.executable)
    extensions = [file for directory in directories for file in directory.rglob("*.so")]
    files = {str(path): path for path in (python, *directories)}
    packages = {f"/{name}": PACKAGE.parent / name for name in ("kubetesting", "harness")}
    return images.layer(files | images.libraries([python, *extensions]) | packages)
