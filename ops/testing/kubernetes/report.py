"""Prints and saves the state of the cluster, to explain a failure."""

import contextlib
import pathlib
from collections.abc import Iterator

from .api import Api, Object, field, is_ready
from .cluster import attempt


def logs(api: Api, pod: Object) -> Iterator[tuple[str, str]]:
    """Yields a name and the log of each container, and of its previous run if it restarted."""
    name, namespace = pod["metadata"]["name"], pod["metadata"]["namespace"]
    for kind in ("initContainerStatuses", "containerStatuses"):
        for status in field(pod, f"status.{kind}") or []:
            path = f"pods/{name}/log?container={status['name']}"
            if status["restartCount"]:
                with contextlib.suppress(OSError):
                    yield (f"{name}.{status['name']}.previous",
                           api.text(f"{path}&previous=true", namespace))
            with contextlib.suppress(OSError):
                yield f"{name}.{status['name']}", api.text(path, namespace)


def save_logs(api: Api, directory: pathlib.Path) -> None:
    directory.mkdir(parents=True, exist_ok=True)
    (directory / "events.txt").write_text(attempt("kubectl", "events", "-A").stdout)
    for pod in api.items("pods"):
        for name, text in logs(api, pod):
            (directory / f"{name}.log").write_text(text)


def print_state(api: Api) -> None:
    print(attempt("kubectl", "get", "pods,pvc,volumeattachments", "-A", "-o", "wide").stdout)
    warnings = attempt("kubectl", "events", "-A", "--types=Warning").stdout
    print(*warnings.splitlines()[-30:], sep="\n")
    for pod in api.items("pods"):
        for name, text in logs(api, pod):
            print(f"--- {name}", *text.splitlines()[-(5 if is_ready(pod) else 25):], sep="\n")
    print(flush=True)
