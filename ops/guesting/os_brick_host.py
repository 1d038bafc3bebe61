"""os-brick attaches a volume as on a compute node, with what the Cinder driver tells it."""

import json
import shlex
import sys
from typing import Any

import nvme_host
import nvme_parts
import parts
from attached import scenario
from proxmox_node import expect, serve_api
from stage import Stage, Writing

MIB = 1 << 20


@scenario(*nvme_host.CLUSTER, slow=True)
def os_brick(stage: Stage) -> None:
    """os-brick attaches, extends and detaches a volume of the Cinder driver, and a file system is
    written while the coordinator's server is killed"""
    sys.path.insert(0, str(parts.OPS / "cinder"))
    from ashlar_cinder.client import Client
    from ashlar_cinder.volume import Volume

    files = [(parts.HERE / "os_brick_calls.py", "/install/calls.py"),
             (parts.HERE / "platform.sh", "/platform.sh")]
    with serve_api(stage) as api, nvme_host.boot(stage, nvme_parts.OS_BRICK, files=files) as host:
        def call(*words: object) -> Any:
            return json.loads(host.do(f"call {shlex.quote(json.dumps(words))}"))

        host.do(". /platform.sh && prepare_platform && serve_calls python3 /calls.py")
        client = Client(api.urls, str(api.token_file), str(api.certificate), nvme_host.LIMIT)
        volume = Volume(client, f"{api.prefix}volume")
        volume.create(64 * MIB, {})
        connection = volume.publish(nvme_host.HOST_NQN)["data"]
        device = call("connect_volume", connection)
        connection["device_path"] = device["path"]  # as Nova does
        expect("the live paths", host.do(f"paths_of {connection['target_nqn']}").count(" live "), 3)
        volume.grow(128 * MIB)
        expect("the new size", call("extend_volume", connection), 128 * MIB)

        host.do(f"chroot /debian mkfs.ext4 -q {device['path']} && mount {device['path']} /disk")
        writing = Writing(host.guest, stage.patience)
        server = volume.find()["coordinator"]
        stage.kill(server)
        writing.go_on()
        stage.say(f"kill -9 of the coordinator: the longest pause is {writing.pause():.2f} s")
        stage.cluster.restart(server)
        stage.say(f"{writing.verify()} files are what was written last; no I/O error")

        host.do("umount /disk")
        call("disconnect_volume", connection, device)
        volume.unpublish(nvme_host.HOST_NQN)
        expect("the controllers", host.do("ls /sys/class/nvme"), "")
        expect("the inventory", api.inventory(), ["volume"])
        volume.delete()
