"""Separates a test from the machine's network and mounts."""

import os
import sys

from .processes import check, run

# The processes of a command with this prefix end with it, too.
ISOLATED = ["unshare", "--mount", "--net", "--pid", "--kill-child", "--mount-proc"]

_INSIDE = "ASHLAR_TEST_NAMESPACES"


def enter() -> None:
    """Restarts this program in new mount and network namespaces, and returns there."""
    check(os.getuid() == 0, "only root can create namespaces")
    if os.environ.get(_INSIDE) != str(os.getpid()):
        os.execvpe("unshare", ["unshare", "--mount", "--net", sys.executable, *sys.argv],
                   os.environ | {_INSIDE: str(os.getpid())})
    run("ip", "link", "set", "lo", "up")
    addresses = run("ip", "-o", "address").splitlines()
    check(all(line.split()[1] == "lo" for line in addresses), f"not only loopback: {addresses}")
