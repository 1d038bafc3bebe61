"""Scenarios of a host that runs the service ashlar-nvme, and mounts a volume from /etc/fstab."""

import pathlib
import re
from collections.abc import Callable, Sequence

import nvme_auth
from attached import SHARED_CLUSTER, scenario
from cluster import Failed, until
from nvme_host import HOST_NQN, LIMIT, Address, Host, Path, Publication
from stage import Stage
from systemd_host import Machine, booted, install, page_blocks

POLL_SECONDS = 2
DEVICE_TIMEOUT_SECONDS = 90  # systemd's default
ERRORS = r"I/O error(?!, dev nvme\d+c)|EXT4-fs error|Remounting filesystem"


class Trial:
    """A host that writes to its mounted volume. Each step leaves it so, with three live paths."""

    def __init__(self, stage: Stage, machine: Machine, *settings: str) -> None:
        self.stage, self.cluster, self.machine = stage, stage.cluster, machine
        self.servers: list[str] = self.cluster.servers
        self.cluster.ashlar("volume", "create", stage.volume, "--size", "256MiB")
        install(stage, machine, stage.volume, *settings)
        self.volume = self.host.publish(stage.volume)
        machine.follow(*page_blocks("Mount a volume", {"UUID": self.volume.uuid}))
        self.host.do("systemctl start writer")
        self.settle()
        stage.say("the page's commands install the service, and mount the volume")

    @property
    def host(self) -> Host:
        return self.machine.host

    def paths(self, volume: Publication | None = None) -> list[Path]:
        listed = self.host.do(f"paths_of {(volume or self.volume).subsystem}")
        return list(map(Path.parse, listed.splitlines()))

    def address(self, server: str) -> Address:
        return Address.parse(self.cluster.env["nvme"][server])

    def await_paths(self, volume: Publication) -> None:
        """Waits for one live path to each server, and no other path."""
        wanted = sorted((self.address(server).host, "live") for server in self.servers)
        until(f"{volume.name} has exactly the paths {wanted}",
              lambda: sorted((p.address.host, p.state) for p in self.paths(volume)) == wanted,
              2 * LIMIT, POLL_SECONDS)

    def await_values(self, attribute: str, counts: str) -> None:
        until(f"the controllers' {attribute} is '{counts}'",
              lambda: self.host.do(f"count_values {attribute}") == counts, LIMIT, POLL_SECONDS)

    def settle(self) -> None:
        self.await_paths(self.volume)
        self.host.do("await_writes && no_disk_errors")

    def stop_for_long(self, *processes: str) -> None:
        """Kills the processes, and returns when the kernel's default timeout would have passed."""
        addresses = [self.address(name) for name in processes if name in self.servers]
        attempts = {path.controller: self.host.do(f"count_attempts {path.controller}")
                    for path in self.paths() if path.address in addresses}
        self.cluster.kill(*processes)
        for controller, count in attempts.items():
            self.host.do(f"outlast_default {controller} {count}")

    def running(self) -> list[str]:
        return [name for name in self.cluster.env["pids"] if name.startswith("metadata")
                or name in self.servers]

    def verify(self) -> None:
        self.stage.say(f"all {self.host.do('verify_files')} synced files are right")

    # ---- steps

    def reboots(self) -> None:
        for server in self.servers:
            self.cluster.ashlar("server", "maintenance", "enter", server, "--for", "30min")
            self.stop_for_long(server)
            self.host.do("await_writes")
            self.cluster.restart(server)
            self.cluster.ashlar("server", "maintenance", "exit", server)
            self.settle()
        self.stage.say("each server reboots for longer than the default timeout")

    def publications(self) -> None:
        host = self.host
        later = host.create(f"{self.stage.volume}-later", 16)
        self.await_paths(later)
        host.unpublish(later.name)
        again = host.publish(later.name)
        self.await_paths(again)
        host.do(f"udevadm wait /dev/disk/by-id/nvme-uuid.{again.uuid}")
        host.unpublish(later.name)
        self.await_values("ctrl_loss_tmo", "3 off")
        self.stage.say("a later volume is connected, published again, and removed")

        host.do("systemctl stop ashlar-nvme")
        host.do(f"nvme discover {self.address(self.servers[-1]).options} --persistent --force")
        self.await_paths(host.publish(later.name))
        self.await_values("ctrl_loss_tmo", "3 10\n3 off")
        host.do("systemctl start ashlar-nvme")
        self.await_values("ctrl_loss_tmo", "6 off")
        host.do("nvme disconnect --nqn nqn.2014-08.org.nvmexpress.discovery")
        host.unpublish(later.name)
        self.await_values("ctrl_loss_tmo", "3 off")
        self.stage.say("controllers that udev has connected get the service's timeout")

    def secret(self) -> None:
        self.machine.follow(*page_blocks("Use a secret", {}))
        secret = self.host.do("cat /etc/nvme/ashlar.secret")
        self.await_values("dhchap_secret", f"3 {secret}")
        nvme_auth.install(self.stage, secret)
        for path in self.paths():
            self.host.do(f"nvme reset /dev/{path.controller}")
            self.await_paths(self.volume)
        self.host.do("[ $(dmesg | grep -c 'qid 0: authenticated$') -ge 3 ]")
        self.host.do("! { journalctl -b | grep DHHC-1; }")
        self.host.do("! setpriv --reuid nobody grep -s DHHC-1 /sys/class/nvme/*/dhchap_secret"
                     " | grep .")
        self.stage.say("a secret is added, and every path authenticates")

    def replacement(self) -> None:
        for old in list(self.servers):
            self.cluster.control("add-server")
            self.cluster.look()
            self.servers = [*(s for s in self.servers if s != old), self.cluster.servers[-1]]
            self.retry("server", "drain", old)
            until(f"{old} has no mirrors", self.has_left(old), 2 * LIMIT, POLL_SECONDS)
            self.settle()
            self.cluster.kill(old)
            self.retry("server", "remove", old)
        self.cluster.look()
        self.stage.say(f"all servers are replaced; the paths lead to {', '.join(self.servers)}")

    def has_left(self, server: str) -> Callable[[], bool]:
        return lambda: all(mirror["server"] != server and mirror["inSync"]
                           for mirror in self.cluster.volume(self.volume.name)["mirrors"])

    def retry(self, *words: str) -> None:
        """Repeats a command that is refused until the cluster has noticed a change."""
        refusals: list[Failed] = []

        def accepted() -> bool:
            try:
                self.cluster.ashlar(*words)
            except Failed as refusal:
                refusals.append(refusal)
                return False
            return True

        try:
            until(" ".join(words), accepted, LIMIT, 3)
        except Failed:
            raise refusals[-1] from None

    def outage(self) -> None:
        self.outage_of(self.running())

    def outage_of(self, processes: Sequence[str]) -> None:
        self.stop_for_long(*processes)
        self.cluster.restart(*processes)
        self.host.do("await_writes")
        self.settle()
        self.stage.say("the writer waits through an outage that outlasts the default timeout")

    def reinstall(self) -> None:
        self.host.do("dpkg -r ashlar-nvme && ! systemctl is-active ashlar-nvme && await_writes")
        self.host.do("dpkg -i ashlar-nvme_*.deb && systemctl is-active ashlar-nvme")
        self.stage.say("the disk outlasts the removal and installation of the package")

    def boot(self) -> None:
        self.host.do("start_slow_user /srv/db")
        messages = self.machine.shut_down()
        if re.search(ERRORS, messages) or not re.search(r"\(nvme\w+\): unmounting", messages):
            raise Failed("the guest has not unmounted the volume cleanly at its shutdown")
        processes = self.running()
        self.cluster.kill(*processes)
        self.machine.boot()
        self.host.do(f"sleep {DEVICE_TIMEOUT_SECONDS} &")
        self.machine.log_in()
        self.host.do("until systemctl is-active multi-user.target; do sleep 1; done")
        self.host.do("wait && ! mountpoint /srv/db")
        self.cluster.restart(*processes)
        self.host.do("until mountpoint -q /srv/db; do sleep 1; done", 2 * LIMIT)
        self.host.do("grep saved /srv/db/last-write && ! { dmesg | grep 'recovery complete'; }")
        self.host.do("systemctl start writer")
        self.settle()
        self.stage.say("the guest boots before the cluster, allows a login, and mounts its disk")

    def shutdown(self) -> None:
        processes = self.running()
        self.cluster.kill(*processes)
        self.machine.shut_down()
        self.cluster.restart(*processes)
        self.machine.boot()
        self.host.do("systemctl start writer", 2 * LIMIT)
        self.settle()
        self.stage.say("the guest shuts down while the cluster is down, and boots after it")


STEPS: dict[str, Callable[[Trial], None]] = {step.__name__: step for step in (
    Trial.reboots, Trial.publications, Trial.secret, Trial.replacement, Trial.outage,
    Trial.reinstall, Trial.boot, Trial.shutdown)}


@scenario(*SHARED_CLUSTER, sabotage=("the service keeps the default timeout", "writer has failed"))
def host_outage(stage: Stage) -> None:
    """a guest with systemd follows use/nvme.md and writes to a volume in /etc/fstab while all
    servers are down for longer than the kernel's default timeout, which is shortened"""
    # A busy machine must not end a path. The connections of a killed server close at once.
    settings = ["reconnect-delay=1", "keep-alive-tmo=600"]
    with booted(stage) as machine:
        trial = Trial(stage, machine, *settings, *(["ctrl-loss-tmo=1"] if stage.sabotaged else []))
        trial.outage_of(trial.servers)
        trial.verify()
    stage.cluster.ashlar("volume", "unpublish", stage.volume, "--host", HOST_NQN)


def own_secrets(scratch: pathlib.Path) -> str:
    """Differs from the options of every other scenario, so that no other gets the new servers."""
    return nvme_auth.secrets_option(scratch)


@scenario(*SHARED_CLUSTER, own_secrets, slow=True)
def host_lifecycle(stage: Stage) -> None:
    """the same guest with the default settings writes through slow reboots of each server, later
    publications, a new secret, the replacement of all servers and an outage; it boots before the
    cluster, and shuts down without it"""
    with booted(stage) as machine:
        trial = Trial(stage, machine)
        for name, step in STEPS.items():
            if name in (stage.steps or STEPS):
                step(trial)
                trial.host.do("await_writes && no_disk_errors")
        trial.verify()
