"""Extracts the examples from the manual's pages on Kubernetes."""

import pathlib
import re

from ..harness import OPS

MANUAL = OPS / "docs"
PAGE = MANUAL / "install/kubernetes.md"


def manifests(page: pathlib.Path = PAGE) -> list[str]:
    """Returns the YAML blocks that hold Kubernetes objects, in the page's order."""
    blocks = re.findall(r"^```yaml\n(.*?)^```", page.read_text(), re.M | re.S)
    return [block for block in blocks if re.search(r"^apiVersion:", block, re.M)]


def example(kind: str) -> str:
    """Returns the only object of this kind on the page about the use of volumes."""
    block, = [each for each in manifests(MANUAL / "use/kubernetes.md")
              if f"\nkind: {kind}\n" in each]
    return block


def images() -> set[str]:
    names = re.findall(r"\bimage: (\S+)", "".join(manifests()))
    return {name if "/" in name else f"docker.io/library/{name}" for name in names}
