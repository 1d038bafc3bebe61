"""The NVMe scenarios in which the guest authenticates with DH-HMAC-CHAP."""

import pathlib
import signal

from attached import scenario
from cluster import Failed, until
from nvme_host import CLUSTER, DIGESTS, HOST_NQN, LIMIT, Host, Path, boot
from stage import Stage

SECRETS = "nvme.secrets"


def secrets_option(scratch: pathlib.Path) -> str:
    """Creates an empty file of secrets beside the cluster's directory."""
    (scratch / SECRETS).touch(mode=0o600)
    return f"--server-option=--nvme-secrets={scratch / SECRETS}"


@scenario(*CLUSTER, secrets_option, slow=True)
def nvme_auth(stage: Stage) -> None:
    """DH-HMAC-CHAP with every form of secret, in one and in both directions; a missing or wrong
    secret is refused; a secret is replaced while the guest is connected"""
    if stage.kernel == "6.1":
        raise Failed("Debian's cloud kernel 6.1 is built without NVMe authentication")
    with boot(stage) as host:
        volume = host.create(stage.volume, 16)

        def use(secrets: str) -> None:
            host.connect(volume, volume.addresses[0], f"{DIGESTS} {secrets}")
            disk = host.disk(volume)
            host.do(f"write_block {disk} 0 A")
            host.expect_block(disk, 0, "A")
            host.disconnect(volume)

        def refused(secrets: str, kernel_message: str) -> None:
            host.do("dmesg -c >/dev/null")
            host.refused(f"nvme connect {volume.addresses[0].options} --nqn {volume.subsystem}"
                         f" {secrets}", "could not add new controller")
            host.do(f"dmesg | grep -E '{kernel_message}'")

        for transform, length in ((0, 32), (0, 48), (0, 64), (1, 32), (2, 48), (3, 64)):
            own, theirs = (generate(host, transform, length) for _ in range(2))
            install(stage, f"{own} {theirs}")
            use(f"--dhchap-secret {own}")
            use(f"--dhchap-secret {own} --dhchap-ctrl-secret {theirs}")
        stage.say("six forms of secret work, in one and in both directions")

        other = generate(host, 1, 32)
        refused("", "no key|authentication setup failed")
        refused(f"--dhchap-secret {other}", "authentication failed")
        refused(f"--dhchap-secret {own} --dhchap-ctrl-secret {other}",
                "controller authentication failed")
        stage.say("refused: no secret, a wrong secret, and a controller with a wrong secret")

        host.connect_all(volume, f"--dhchap-secret {own}")
        path = host.await_paths(volume, 3)
        install(stage, own, other)
        host.do("dmesg -c >/dev/null")
        host.do(f"echo {other} >/sys/class/nvme/{path.controller}/dhchap_secret")
        host.do("until dmesg | grep 'qid 0: authenticated'; do sleep 0.2; done")
        host.do(f"write_block {host.disk(volume)} 0 B && ! dmesg | grep -i fail")
        stage.say("connect-all authenticates three paths; a live path accepts a new secret")


@scenario(*CLUSTER, secrets_option, slow=True)
def nvme_secret_added(stage: Stage) -> None:
    """the manual's steps add, require, replace and remove a secret while ext4 is written"""
    if stage.kernel == "6.1":
        raise Failed("Debian's cloud kernel 6.1 is built without NVMe authentication")
    with boot(stage) as host:
        install(stage)
        volume = host.create(stage.volume, 32)
        host.connect_all(volume)
        disk = host.disk(volume)
        host.do(f"mkfs.ext4 -q {disk} && mount -t ext4 {disk} /disk && start_writer /disk/file")

        def paths(count: int = 3) -> list[Path]:
            return host.await_live(volume, f"{count} usable paths", lambda live: count == sum(
                path.ana_state.endswith("optimized") for path in live))

        def reset_all(authentications: int) -> None:
            host.do("no_errors && dmesg -c >/dev/null")
            for path in paths():
                host.do(f"nvme reset /dev/{path.controller}")
                paths()
            host.do(f"[ $(dmesg | grep -c 'qid 0: authenticated$') = {authentications} ]")

        first, second = generate(host, 1, 32), generate(host, 1, 32)
        for old in paths():
            host.connect(volume, old.address,
                         f"--reconnect-delay 1 --dhchap-secret {first} --duplicate-connect")
            paths(4)
            host.do(f"nvme disconnect -d {old.controller}")
        host.do("! grep -l none /sys/class/nvme/*/dhchap_secret")
        install(stage, first)
        reset_all(3)
        stage.say("a secret was added, and all paths authenticate")

        until("the leader knows that all paths have authenticated", lambda: all(
            path.get("authentication") == "authenticated"
            for path in stage.cluster.volume(volume.name)["hostPaths"][0]["paths"]), LIMIT)
        host.publish(volume.name, "--require-auth", "on")
        host.do("dd if=/dev/zero of=/disk/other bs=4096 count=1 conv=fsync")
        host.do("! dmesg | grep -E 'error recovery|Reconnecting'")
        install(stage)
        host.refused(f"nvme connect {volume.addresses[0].options} --nqn {volume.subsystem}"
                     " --duplicate-connect", "could not add new controller")
        stage.say("requiring it ends no path; a server without the secret then admits no one")

        install(stage, first, second)
        for path in paths():
            host.do(f"echo {second} >/sys/class/nvme/{path.controller}/dhchap_secret")
        install(stage, second)
        reset_all(3)
        stage.say("the secret was replaced")

        host.publish(volume.name, "--require-auth", "off")
        install(stage)
        reset_all(0)
        host.do("stop_writer && umount /disk && no_errors")
        stage.say("the secret was removed; no write failed")


def generate(host: Host, transform: int, length: int) -> str:
    return host.do(f"nvme gen-dhchap-key --hmac {transform} --key-length {length} --nqn {HOST_NQN}")


def install(stage: Stage, *lines: str) -> None:
    """Replaces the guest's secrets on all servers."""
    cluster = stage.cluster
    (cluster.directory.parent / SECRETS).write_text(
        "".join(f"{HOST_NQN} {line}\n" for line in lines), encoding="utf-8")
    sizes = cluster.log_sizes()
    for server in cluster.servers:
        cluster.send(server, signal.SIGHUP)
    message = f"the secrets of {1 if lines else 0} NVMe host"
    until("all servers read their secrets again",
          lambda: len(cluster.logged(message, sizes)) == len(cluster.servers), LIMIT)
