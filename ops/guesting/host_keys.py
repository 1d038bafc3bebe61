"""Hosts with keys follow install/nvme-security.md, with the security of 'ashlar init'."""

import base64
import contextlib
import json
import os
import pathlib
import shlex
import sys
import tempfile
from collections.abc import Iterator
from unittest import mock

import nvme_parts
import parts
from attached import scenario
from cluster import Failed, until
from kubelet import free_port
from nvme_host import HOST_NQN, LIMIT, Host
from proxmox_node import expect
from shared_root import background
from stage import Stage
from systemd_host import LOOPBACK_GATEWAY, VERSION, Machine, booted, page_blocks

PAGE = parts.OPS / "docs" / "install/nvme-security.md"
KEY_FILE = "/etc/ashlar-nvme.key"
POLL_SECONDS = 5


@scenario("--secure", "--nvme", "--servers=2",
          f"--server-option=--advertise-nvme={LOOPBACK_GATEWAY}", slow=True)
def host_keys(stage: Stage) -> None:
    """ashlar-nvme connects with TLS, and its key is rotated under load; os-brick and the Proxmox
    plugin use that key; a joined machine gets its key from its agent, and loses it"""
    with (mock.patch.dict(os.environ, ASHLAR_TLS=stage.cluster.env["tls"]),
          tempfile.TemporaryDirectory() as scratch,
          booted(stage, modules=nvme_parts.TLS.modules, system=nvme_parts.HOST_KEYS) as machine):
        machine.follow(f"dpkg -i ashlar-nvme_{VERSION}_all.deb")
        rotate_under_load(stage, machine)
        attach_for_cinder(stage, machine.host, pathlib.Path(scratch))
        attach_for_proxmox(stage, machine.host)
        follow(stage, blocks("Remove a key")[0])
        join_and_leave(stage, machine.host, pathlib.Path(scratch))


def blocks(heading: str) -> list[str]:
    return page_blocks(heading, {"nqn.2026-01.com.example:db-1": HOST_NQN}, PAGE)


def follow(stage: Stage, block: str) -> str:
    return str([stage.cluster.ashlar(*line.split()[1:]) for line in block.splitlines()][-1])


def store(host: Host, file: str, text: str) -> None:
    host.do(": >/run/part")
    encoded = base64.b64encode(text.encode()).decode()
    for start in range(0, len(encoded), 2000):  # the terminal limits the length of a line
        host.do(f"echo {encoded[start:start + 2000]} >>/run/part")
    host.do(f"base64 -d /run/part | install -D -m 600 /dev/stdin {file}")


def await_states(host: Host, counts: str) -> None:
    until(f"the controllers' states are '{counts}'",
          lambda: host.do("count_values state") == counts, LIMIT, POLL_SECONDS)


@contextlib.contextmanager
def daemon(stage: Stage, scratch: pathlib.Path, name: str, *options: object) -> Iterator[None]:
    ready = scratch / f"{name}.ready"
    with background(stage.directory / f"{name}.log", ready, parts.OPS / "bin" / "ashlar",
                    "--metadata", stage.cluster.env["metadata"], name, "--ready-file", ready,
                    *options):
        yield


def rotate_under_load(stage: Stage, machine: Machine) -> None:
    host = machine.host
    create, confirm = blocks("Any other host")

    def confirmed() -> bool:
        try:
            return "required" in follow(stage, confirm)
        except Failed:
            return False

    volume = host.create("files", 64, "--mirrors", "2")
    store(host, KEY_FILE, follow(stage, create))
    await_states(host, "2 live")
    machine.follow(*page_blocks("Mount a volume", {"UUID": volume.uuid}))
    host.do("systemctl start writer")
    until("the key is confirmed", confirmed, LIMIT, POLL_SECONDS)
    stage.say("the service connects with TLS, with nothing but the key file")

    rotated = follow(stage, *blocks("Rotate a key"))
    host.do("await_writes")
    expect("the confirmation of a key that the host lacks", confirmed(), False)
    store(host, KEY_FILE, rotated)
    until("the new key is confirmed", confirmed, LIMIT, POLL_SECONDS)
    stage.cluster.kill("server-2")
    stage.cluster.restart("server-2")
    await_states(host, "2 live")
    host.do("await_writes && systemctl stop writer && no_disk_errors && verify_files")
    until("the old keys have left the keyring",
          lambda: host.do("keyctl rlist %:.nvme | wc -w") == "2", LIMIT, POLL_SECONDS)
    host.do("umount /srv/db")
    host.unpublish("files")
    stage.say("the key is rotated, and a server restarts, without an I/O error")


def attach_for_cinder(stage: Stage, host: Host, scratch: pathlib.Path) -> None:
    sys.path.insert(0, str(parts.OPS / "cinder"))
    from ashlar_cinder.client import Client
    from ashlar_cinder.volume import Volume

    tls, address, token = stage.cluster.env["tls"], f"127.0.0.1:{free_port()}", scratch / "token"
    token.write_text(stage.cluster.ashlar("token", "create", "c", "--role=volumes", "--prefix=c-"))
    with (daemon(stage, scratch, "api", "--listen", address, "--https-certificate",
                 f"{tls}/cert.pem", "--https-key", f"{tls}/key.pem"),
          mock.patch("ashlar_cinder.volume.WAIT_SECONDS", LIMIT)):
        volume = Volume(Client([f"https://{address}"], str(token), f"{tls}/ca.pem", LIMIT), "c-1")
        volume.create(16 << 20, {"mirrors": 2})
        call = json.dumps(["connect_volume", volume.publish(HOST_NQN, True)["data"]])
        store(host, "calls.py", (parts.HERE / "os_brick_calls.py").read_text(encoding="utf-8"))
        printed = host.do(f"echo {shlex.quote(call)} | python3 calls.py", 3 * LIMIT)
        host.do(f"use_disks {json.loads(printed.splitlines()[-1])['path']}")
        volume.unpublish(HOST_NQN)
    stage.say("os-brick uses the paths that the service has connected")


def attach_for_proxmox(stage: Stage, host: Host) -> None:
    host.do("systemctl stop ashlar-nvme")
    for name in ("Api", "Files", "Nvme", "Reachability"):
        file = f"lib/Ashlar/Proxmox/{name}.pm"
        store(host, file, (parts.OPS / "proxmox" / file).read_text(encoding="utf-8"))
    volume = host.create("vm", 16, "--mirrors", "2")
    device = f"/dev/disk/by-id/nvme-uuid.{volume.uuid}"
    code = ("package Ashlar::Proxmox::Nvme; print authenticated_nqn();"
            " attach({subsystem => shift, device => shift, addresses => [@ARGV]}, 1)")
    addresses = " ".join(f"{each.host}:{each.port}" for each in volume.addresses)
    expect("the plugin's output", host.do(
        f"perl -T -Ilib -MAshlar::Proxmox::Nvme -e '{code}' {volume.subsystem} {device} {addresses}"
    ), HOST_NQN)
    host.do(f"use_disks {device} && nvme disconnect-all")
    host.unpublish("vm")
    stage.say("the Proxmox plugin connects with the key")


def join_and_leave(stage: Stage, host: Host, scratch: pathlib.Path) -> None:
    """The agent runs outside the guest, which has no Java."""
    ashlar, token, tls = stage.cluster.ashlar, scratch / "join-token", scratch / "tls"
    token.touch(0o600)
    token.write_text(
        json.loads(ashlar("-o", "json", "machine", "token", "--host", "--volumes", "db"))["token"])
    with mock.patch.dict(os.environ):
        del os.environ["ASHLAR_TLS"]
        ashlar("machine", "adopt", tls, "--name", "db-1", "--token-file", token)
    with daemon(stage, scratch, "agent", "--tls", tls):
        until("the agent has fetched the key", (tls / "nvme.key").exists, LIMIT)
    store(host, "/var/lib/ashlar/tls/nvme.key", (tls / "nvme.key").read_text(encoding="utf-8"))
    ashlar("volume", "create", "db", "--size", "16MiB", "--mirrors", "2")
    follow(stage, *page_blocks("A machine that has joined", {}, PAGE))
    host.do(f"rm {KEY_FILE} && systemctl start ashlar-nvme")
    await_states(host, "2 live")
    ashlar("machine", "remove", "db-1")
    await_states(host, "2 connecting")
    stage.say("a joined machine connects, and is disconnected when it is removed")
