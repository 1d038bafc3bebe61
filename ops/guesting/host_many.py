"""The scenario in which one NVMe host uses 100 volumes."""

import contextlib
import http.client
import json
import tempfile
import time
from collections.abc import Mapping
from pathlib import Path

from attached import SHARED_CLUSTER, scenario
from cluster import OPS, Failed, until
from nvme_host import HOST_NQN, LIMIT
from shared_root import background
from stage import Stage
from systemd_host import booted, install

VOLUMES = 100
LONG_LIMIT = 10 * LIMIT
POLL_SECONDS = 10
API_PORT_OFFSET = 50  # from the first metadata peer's port, within the cluster's range


@scenario(*SHARED_CLUSTER, "--servers", 3, slow=True)
def host_many(stage: Stage) -> None:
    """the service ashlar-nvme connects 300 paths to 100 volumes, and the guest writes to all of
    them at once: undisturbed, while a server is down, and after its return"""
    names = [f"{stage.volume}-{number}" for number in range(VOLUMES)]
    disks = publish_all(stage, names)
    with booted(stage, memory=1536) as machine:
        host = machine.host

        def await_live(count: int) -> None:
            until(f"{count} paths are live",
                  lambda: f"{count} live" in host.do("count_values state", LONG_LIMIT).splitlines(),
                  LONG_LIMIT, POLL_SECONDS)

        def use_all(when: str) -> None:
            if host.do("use_disks /dev/disk/by-id/nvme-uuid.*", LONG_LIMIT) != str(VOLUMES):
                raise Failed(f"the guest does not have {VOLUMES} disks {when}")
            stage.say(f"all {VOLUMES} disks are written at once and read back {when}")

        # 100 failing paths log 30 lines a second: too many for an emulated console and journald.
        host.do("dmesg -n 3 && printf '[Journal]\\nReadKMsg=no\\n' >/etc/systemd/journald.conf"
                " && systemctl restart systemd-journald")
        began = time.monotonic()
        # An emulated processor cannot send 300 keep-alive commands in time while udev is busy.
        install(stage, machine, names[0], "keep-alive-tmo=600", archive=True)
        await_live(3 * VOLUMES)
        host.do("udevadm settle --timeout 1000", LONG_LIMIT)
        stage.say(f"{3 * VOLUMES} paths are live after {time.monotonic() - began:.0f} s")
        if set(host.do("ls -1 /dev/disk/by-id/nvme-uuid.*").split()) != disks:
            raise Failed("the guest's disks are not those that were published")
        use_all("with three paths")
        stage.kill("server-1")
        use_all("while a server is down")
        stage.cluster.restart("server-1")
        await_live(3 * VOLUMES)
        use_all("after its return")
        host.do("no_disk_errors")


def publish_all(stage: Stage, names: list[str]) -> set[str]:
    """Returns the disks. The API saves the start of 200 JVMs."""
    cluster = stage.cluster
    token = json.loads(cluster.ashlar("-o", "json", "token", "create", stage.volume,
                                      "--role", "volumes"))["secret"]
    port = int(cluster.env["metadata"].split(",")[0].rpartition(":")[2]) + API_PORT_OFFSET

    def post(path: str, body: Mapping[str, object]) -> str:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, LIMIT)) as api:
            api.request("POST", f"/v1{path}", json.dumps(body),
                        {"Authorization": f"Bearer {token}"})
            reply = api.getresponse()
            text = reply.read().decode()
        if reply.status >= 300:
            raise Failed(f"POST {path}: {text}")
        return text

    disks = set()
    with tempfile.TemporaryDirectory() as scratch:
        ready = Path(scratch, "ready")
        with background(stage.directory / "api.log", ready, OPS / "bin" / "ashlar", "--metadata",
                        cluster.env["metadata"], "api", "--listen", f"127.0.0.1:{port}",
                        "--ready-file", ready):
            for name in names:
                post("/volumes", {"name": name, "size": 4 << 20})
                publication = post(f"/volumes/{name}/publications", {"node": HOST_NQN})
                disks.add(json.loads(publication)["nvme"]["device"])
    return disks
