"""Clients that stay attached while servers die: each scenario is a function of a Stage (stage.py). Its
first line says what it shows."""

import contextlib
import functools
import json
import os
import subprocess
import tempfile
import threading
import time

import parts
import shared_root
from cluster import Failed, run, until
from guest import Guest
from stage import QemuIo, Writing, recipe

SCENARIOS = {}

# A JVM starts in an emulated machine.
START_SECONDS = 240

# The options of the cluster that most scenarios share.
SHARED_CLUSTER = ("--netns", "--nvme")


class Scenario:
    """Sabotage is what can be left out of a scenario, and how it then must fail."""

    def __init__(self, function, options, sabotage, slow):
        self.slow = slow
        self.name = function.__name__.replace("_", "-")
        self.what = " ".join(function.__doc__.split())
        self.run, self.options, self.sabotage = function, options, sabotage

    @property
    def for_root(self):
        return "--netns" in self.options or "--secure" in self.options


def scenario(*options, sabotage=None, slow=False):
    """On a cluster with these options of local-cluster. --quick leaves out a slow scenario.
    An option may be a function that is given a scratch directory, and returns the option."""
    def register(function):
        made = Scenario(function, options, sabotage, slow)
        SCENARIOS[made.name] = made
        return function
    return register


@scenario(sabotage=("qemu does not reconnect", r"the guest ended .* before it printed 'round"))
def qemu_disk(stage):
    """a guest whose disk is a volume, over qemu's NBD driver with reconnect-delay: a mirror's server,
    then the server that qemu is attached to, are killed and come back"""
    cluster = stage.cluster
    stage.file_system(128)
    guest = Guest(stage.directory, devices=stage.qemu_disk("server-1"))
    try:
        stage.say(f"{guest.greeting}, up after {guest.boot_seconds:.1f} s")
        guest.do("mount -t ext4 /dev/vda /disk")
        writing = Writing(guest, stage.patience)
        stage.say(f"undisturbed, the longest round takes {writing.pause():.2f} s")
        mirror = next(s for s in ("server-2", "server-3")
                      if s != cluster.volume(stage.volume)["coordinator"])
        stage.kill(mirror)
        writing.go_on()
        stage.say(f"kill -9 of a mirror's server: the longest pause is {writing.pause():.2f} s")
        cluster.restart(mirror)
        cluster.await_in_sync(stage.volume)
        writing.go_on()
        stage.say(f"while it comes back: {writing.pause():.2f} s")
        stage.kill("server-1")
        cluster.restart("server-1")
        writing.go_on()
        stage.say("kill -9 of the server that qemu is attached to, and its restart: "
                  f"{writing.pause():.2f} s")
        files = writing.verify()
        guest.do("umount /disk")
        guest.power_off()
    finally:
        guest.close()
    stage.check_file_system()
    stage.say(f"{files} files are what was written last; writable to the end; no error in the guest's "
              "log; fsck is clean")


@scenario(sabotage=("qemu does not reconnect", r"qemu-io: .*failed"))
def qemu_io(stage):
    """qemu-io with the same options opens a volume whose server is still down, and goes on when that
    is killed and comes back; then a discard gives space back"""
    cluster = stage.cluster
    cluster.ashlar("volume", "create", stage.volume, "--size", "16MiB")
    stage.kill("server-1")
    host, port = stage.address("server-1")
    client = QemuIo(stage.qemu_disk("server-1")[1], stage.patience)
    try:
        cluster.restart("server-1")
        client.done()
        stage.say("open-timeout: attached to a server that started later")
        client.do("write -P 17 0 1M")
        stage.kill("server-1")
        client.say("write -P 34 1M 1M")
        cluster.restart("server-1")
        client.done()
        for command in ("flush", "read -P 17 0 1M", "read -P 34 1M 1M"):
            client.do(command)
        stage.say("reconnect-delay: a write during the outage was done after it")
        client.do("discard 0 1M")
        first = json.loads(run("nbdinfo", "--map", "--json", f"nbd://{host}:{port}/{stage.volume}"))[0]
        if first["description"] != "hole,zero" or first["length"] != 1 << 20:
            raise Failed(f"a discard gives no space back: {first}")
        stage.say("discard=unmap: the space came back")
    finally:
        client.close()


@scenario(*SHARED_CLUSTER, sabotage=("nobody replaces dead connections", r"not within \d+ s: round"))
def kernel_driver(stage):
    """the kernel's NBD driver in a guest, kept attached by 'ashlar attach': the volume grows, the server
    that the disk is attached to is killed and stays dead, then the helper itself, then the next server"""
    cluster = stage.cluster
    stage.file_system(64)
    servers = ",".join("{}:{}".format(*stage.address(server)) for server in cluster.servers)
    attach = " ".join(recipe("ashlar attach VOLUME", volume=stage.volume, servers=servers)[1:])
    with shared_root.boot(stage) as guest:
        began = time.monotonic()
        said = guest.do(attach, START_SECONDS)
        stage.say(f"{said[-1]}, after {time.monotonic() - began:.1f} s")
        guest.do("mount -t ext4 /dev/nbd0 /disk")
        writing = Writing(guest, stage.patience)
        stage.say(f"undisturbed, the longest round takes {writing.pause():.2f} s")
        if stage.sabotaged:
            writing.end()
            guest.do("kill -9 $attached")
            writing = Writing(guest, stage.patience)
        cluster.ashlar("volume", "grow", stage.volume, "--size", "96MiB")
        stage.kill("server-1")
        writing.go_on()
        stage.say(f"kill -9 of its server: {writing.pause():.2f} s, {moved(guest)}")
        writing.go_on_until("has 100663296 bytes now")
        writing.go_on()
        stage.say(f"it learns that its volume has grown: {writing.pause():.2f} s")
        guest.aside.clear()
        cluster.restart("server-1")
        cluster.await_in_sync(stage.volume)
        if not stage.quick:
            writing.end()
            guest.do("kill -9 $attached")
            said = guest.do(attach, START_SECONDS)
            stage.say(f"kill -9 of the helper, started again: {said[-1]}")
            writing = Writing(guest, stage.patience)
        stage.kill("server-2")
        writing.go_on()
        stage.say(f"kill -9 of the next server: {writing.pause():.2f} s, {moved(guest)}")
        files = writing.verify()
        if not stage.quick:
            said = guest.do("! (ashlar detach /dev/nbd0 2>&1)", START_SECONDS)
            stage.say(f"detached while mounted: {said[-1]}")
        guest.do("umount /disk && (ashlar detach /dev/nbd0)", START_SECONDS)
        guest.await_aside("detached /dev/nbd0")
        guest.power_off()
    cluster.restart("server-2")
    stage.check_file_system()
    stage.say(f"{files} files are what was written last; writable to the end; no error in the guest's "
              "log; fsck is clean")


def moved(guest):
    return guest.await_aside("goes on over").partition("/dev")[2].partition(" ")[2]


# ---------------------------------------------------------------- the relay

@contextlib.contextmanager
def running_relay(stage, servers):
    """Returns the relay's socket."""
    with tempfile.TemporaryDirectory() as scratch, open(stage.directory / "relay.log", "wb") as log:
        path = f"{scratch}/nbd.sock"
        addresses = ",".join("{}:{}".format(*stage.address(server)) for server in servers)
        process = subprocess.Popen([parts.OPS / "bin" / "ashlar", "relay", "--socket", path, "--state-dir",
                                    scratch, "--server", addresses], stdout=log, stderr=log)
        try:
            until("the relay listens", lambda: os.path.exists(path), START_SECONDS)
            yield path
        finally:
            process.kill()
            process.wait()


@scenario(*SHARED_CLUSTER, sabotage=("the relay knows one server", r"qemu-io: nothing within"))
def relay(stage):
    """qemu-io writes through the relay while its server is killed, frozen, and cut off"""
    cluster = stage.cluster
    cluster.ashlar("volume", "create", stage.volume, "--size", "16MiB")
    with running_relay(stage, cluster.servers[:1] if stage.sabotaged else cluster.servers) as path:
        options = recipe("-blockdev driver=nbd,server.type=unix", volume=stage.volume)[1]
        client = QemuIo(options.replace("/run/ashlar/nbd.sock", path), stage.patience)
        try:
            client.done()
            writes = Writes(client)
            stage.say(f"undisturbed: {writes.longest(lambda: None):.2f} s for the longest write")
            for fault, repair in ((cluster.kill, cluster.restart), (cluster.freeze, cluster.thaw),
                                  (cluster.cut, cluster.mend_links)):
                server, = cluster.volume(stage.volume)["clients"][0]["servers"]
                stage.say(f"{fault.__name__} {server}: {writes.longest(functools.partial(fault, server)):.2f} s")
                repair(server)
                cluster.await_in_sync(stage.volume)
                until("the client has one server",
                      lambda: len(cluster.volume(stage.volume)["clients"][0]["servers"]) == 1, stage.patience)
            writes.check()
        finally:
            client.close()
    stage.say(f"{writes.count} writes, every block is what was written last")


class Writes:
    """Small writes, one at a time, to eight places in turn."""

    MORE = 50

    def __init__(self, client):
        self.client = client
        self.count = 0

    def longest(self, action):
        """The longest write, in seconds, while something is done and some time after it."""
        failures = []

        def act():
            try:
                action()
            except Failed as e:
                failures.append(e)
        acting = threading.Thread(target=act)
        acting.start()
        longest, more = 0, self.MORE
        while acting.is_alive() or more:
            more -= not acting.is_alive()
            longest = max(longest, self.client.do(self.command("write", self.count)))
            self.count += 1
        if failures:
            raise failures[0]
        return longest

    def check(self):
        for number in range(self.count - 8, self.count):
            self.client.do(self.command("read", number))

    @staticmethod
    def command(do, number):
        return f"{do} -P {number % 251} {number % 8 * 64}k 64k"
