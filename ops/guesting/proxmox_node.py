"""A guest with the package of the Proxmox plugin, and a stand-in for Proxmox's storage library."""

import contextlib
import json
import re
import shlex
import shutil
from collections.abc import Iterator
from typing import Any

import api_instances
import nvme_host
import nvme_parts
import parts
from cluster import Failed, run
from stage import Stage

SOURCE = parts.OPS / "proxmox"
LIBRARY = SOURCE / "test"
PAGE = parts.OPS / "docs" / "install/proxmox.md"
DISK_KIB = 8192


class CallFailed(Failed):
    """The plugin has died, or was killed."""


def expect(what: str, found: object, wanted: object) -> None:
    if found != wanted:
        raise Failed(f"{what}: {found} instead of {wanted}")


class Node:
    """Calls the functions of PVE::Storage, for the storage that the manual adds."""

    def __init__(self, host: nvme_host.Host, api: api_instances.Instances) -> None:
        self.host = host
        command = re.findall(r"(?s)pvesm add ashlar .*?[^\\]\n", PAGE.read_text(encoding="utf-8"))
        examples = dict(re.findall(r"--(ashlar-\S+) (\S+)", command[0]))
        ours = {"ashlar-api": ",".join(api.urls), "ashlar-ca": "/test/api.pem",
                "ashlar-prefix": api.prefix}
        self.settings = {"type": "ashlar", **{key: ours[key] for key in examples}}
        self.settings["shared"] = self.call("add", api.token)

    def call(self, function: str, *arguments: object, kill_after: int = 0, **settings: str) -> Any:
        changed = {key.replace("_", "-"): value for key, value in settings.items()}
        line = json.dumps({"function": function, "arguments": arguments, "killAfter": kill_after,
                           "settings": self.settings | changed})
        answer = json.loads(self.host.do(f"call {shlex.quote(line)}"))
        if "error" in answer:
            raise CallFailed(f"{function}: {answer['error']}")
        return answer["result"]

    def refused(self, message: str, function: str, *arguments: object, **settings: Any) -> None:
        try:
            self.call(function, *arguments, **settings)
        except CallFailed as error:
            if message in str(error) + self.host.do("cat /tmp/warnings"):
                return
            raise
        raise Failed(f"{function} has succeeded, instead of failing with '{message}'")

    def allocate(self, vmid: int) -> str:
        return str(self.call("vdisk_alloc", "ashlar", vmid, "raw", None, DISK_KIB))

    def activate(self, disk: str, snapshot: str | None = None) -> str:
        self.call("activate_volumes", [disk], snapshot)
        return str(self.call("path", disk, snapshot))

    def configure_guest(self, vmid: int, disk: str, *settings: str) -> None:
        """Writes the configuration of a guest of this node."""
        directory = "/debian/etc/pve/nodes/$(hostname)/qemu-server"
        lines = shlex.join([f"scsi0: {disk},size=8M", *settings])
        self.host.do(f"mkdir -p {directory} && printf '%s\\n' {lines} >{directory}/{vmid}.conf")

    def write(self, disk: str, letter: str) -> None:
        self.host.do(f"write_block {self.activate(disk)} 1 {letter}")

    def expect_content(self, disk: str, letter: str, snapshot: str | None = None) -> None:
        self.host.expect_block(self.activate(disk, snapshot), 1, letter)

    def check_clean(self) -> None:
        expect("the controllers", self.host.do("ls /sys/class/nvme"), "")
        expect("Perl's warnings", self.host.do("sed -n '/ line [0-9]/p' /tmp/warnings"), "")


def serve_api(stage: Stage) -> contextlib.AbstractContextManager[api_instances.Instances]:
    return api_instances.serve(stage.cluster, stage.directory, nvme_host.bridge_address(stage),
                               f"{stage.volume}.")


@contextlib.contextmanager
def boot(stage: Stage, api: api_instances.Instances, number: int = 0) -> Iterator[Node]:
    root = api.scratch / f"root-{number}"
    run(SOURCE / "build", "1.0", api.scratch)
    run("dpkg-deb", "-x", api.scratch / "ashlar-proxmox_1.0_all.deb", root)
    shutil.copytree(LIBRARY, root / "test")
    shutil.copy(api.certificate, root / "test")
    api_instances.self_signed(root / "test" / "other.pem", nvme_host.bridge_address(stage))
    files = [(root, "/install"), (parts.HERE / "platform.sh", "/platform.sh")]
    with nvme_host.boot(stage, nvme_parts.PROXMOX, files=files, number=number) as host:
        host.do(". /platform.sh && prepare_platform"
                " && serve_calls /usr/bin/perl -T -I/test /test/serve-calls.pl")
        yield Node(host, api)
