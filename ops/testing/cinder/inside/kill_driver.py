"""Kills the driver after each change of each call, and repeats the call. That must leave the same
volumes, snapshots and publications as a call that was not killed."""

import importlib
import itertools
import os
import signal
import sys
from types import SimpleNamespace
from typing import Any
from unittest import mock

import requests
from cinder import objects
from cinder.volume import configuration
from oslo_config import cfg

objects.register_all()  # the driver's module needs them
module = importlib.import_module("ashlar_cinder.driver")
cfg.CONF(["--config-file", "/etc/cinder/cinder.conf"])
driver = module.AshlarDriver(configuration=configuration.Configuration(module.OPTIONS, "ashlar"))
driver.do_setup(None)
client = driver._client


def volume(name: str) -> SimpleNamespace:
    return SimpleNamespace(id=name, name_id=f"killed-{name}", size=1, volume_type_id=None,
                           source_volid="old")


def snapshot(name: str) -> SimpleNamespace:
    return SimpleNamespace(id=name, volume=OLD, provider_id=None, group_snapshot_id=None)


OLD, NEW, UNUSED, GROUP = volume("old"), volume("new"), volume("unused"), SimpleNamespace(id="g")
PREFIX = "cinder-volume-killed-"
CALLS: dict[str, tuple[object, ...]] = {
    "create_volume": (NEW,),
    "create_cloned_volume": (NEW, OLD),
    "create_volume_from_snapshot": (NEW, snapshot("s")),
    "extend_volume": (OLD, 2),
    "retype": (None, OLD, {"id": None}, {}, {}),
    "create_snapshot": (snapshot("t"),),
    "delete_snapshot": (snapshot("s"),),
    "revert_to_snapshot": (None, OLD, snapshot("s")),
    "create_group_snapshot": (None, GROUP, [snapshot("t"), SimpleNamespace(volume=UNUSED)]),
    "create_group_from_src": (None, GROUP, [NEW], None, None, GROUP, [OLD]),
    "initialize_connection": (OLD, {"nqn": "nqn.b"}),
    "terminate_connection": (OLD, None),
    "manage_existing": (NEW, {"source-name": f"{PREFIX}unused"}),
    "delete_volume": (OLD,),
}


def inventory() -> list[object]:
    return [(each["name"], each["size"],
             [row["name"] for row in client.items(f"/volumes/{each['name']}/snapshots")],
             [row["node"] for row in client.items(f"/volumes/{each['name']}/publications")])
            for each in client.items("/volumes", prefix=PREFIX)]


def is_killed(method: str, changes: int) -> bool:
    """Runs the call in a child, which dies instead of reading the answer to that change."""
    made, send = itertools.count(1), requests.Session.send

    def send_and_die(*arguments: Any, **named: Any) -> requests.Response:
        response = send(*arguments, **named)
        if response.ok and response.request.method != "GET" and next(made) == changes:
            signal.raise_signal(signal.SIGKILL)
        return response

    child = os.fork()
    if not child:
        with mock.patch.object(requests.Session, "send", send_and_die):
            getattr(driver, method)(*CALLS[method])
        os._exit(0)
    status = os.waitpid(child, 0)[1]
    if status not in (0, signal.SIGKILL):
        sys.exit(f"{method} has failed")
    return status != 0


def check(method: str) -> None:
    inventories: list[object] = []
    killed = True
    while killed:
        driver.create_volume(OLD)
        driver.create_volume(UNUSED)
        driver.create_snapshot(snapshot("s"))
        driver.initialize_connection(OLD, {"nqn": "nqn.a"})
        killed = is_killed(method, len(inventories) + 1)
        if killed:
            getattr(driver, method)(*CALLS[method])
        inventories.append(inventory())
        for each in (OLD, NEW, UNUSED):
            driver.delete_volume(each)
    if len(inventories) < 2 or any(each != inventories[-1] for each in inventories):
        sys.exit(f"{method} has left {inventories}")
    print(f"{method}: {len(inventories) - 1} kills leave nothing behind", flush=True)


for name in CALLS:
    check(name)
