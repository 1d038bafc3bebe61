"""Provides the images of the CSI sidecars, the snapshot controller and its resource definitions."""

import concurrent.futures
import importlib.util
import pathlib
import sys
import sysconfig

from ..harness import OPS
from ..harness.processes import Process
from . import images
from .cluster import ENV, define_resource, run
from .standin_options import GROUP_SNAPSHOTS

STAND_IN = [sys.executable, "-m", "testing.kubernetes.standins"]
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
    if real and (real / "snapshot-controller").exists():
        run("kubectl", "apply", "--server-side", "-f", real / "crds")
        run("kubectl", "wait", "--for=condition=Established", "--timeout=5m", "crd", "--all")
        controller = [str(real / "snapshot-controller")]
    else:
        with concurrent.futures.ThreadPoolExecutor() as threads:
            list(threads.map(_define_snapshots, ("Snapshot", "GroupSnapshot")))
        controller = [*STAND_IN, "snapshot-controller"]
    options = f"--kubeconfig={ENV['KUBECONFIG']}", f"--feature-gates={GROUP_SNAPSHOTS}=true"
    Process([*controller, *options], logs / "snapshot-controller.log",
            ENV | {"PYTHONPATH": str(OPS)})


def _define_snapshots(family: str) -> None:
    for suffix, plural, scope in (("", "s", "Namespaced"), ("Class", "classes", "Cluster"),
                                  ("Content", "contents", "Cluster")):
        define_resource(f"{family.lower()}.storage.k8s.io/v1", f"Volume{family}{suffix}",
                        f"volume{family.lower()}{plural}", scope)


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
    package = {"/testing": OPS / "testing"}
    return images.layer(files | images.libraries([python, *extensions]) | package)
