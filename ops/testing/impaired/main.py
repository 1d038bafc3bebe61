"""Gives one of three machines a fault, and checks the clients and the diagnosis.

A scenario that ends with '-leader' has the fault on the metadata leader's machine.
Run it as root, after building. It needs cc, iptables, python3-libnbd and python3-aiosmtpd."""

import functools
from collections.abc import Callable

from ..harness import namespaces, program
from . import cluster, notifications, scenarios
from .faults import FAULTS

SCENARIOS: dict[str, Callable[[cluster.Cluster], None]] = {
    **{name + suffix: functools.partial(scenarios.impair, fault=fault, leads=bool(suffix))
       for name, fault in FAULTS.items() for suffix in ("", "-leader")},
    "full-load": scenarios.full_load,
    "notifications": notifications.notify,
}


def main(arguments: list[str]) -> None:
    args = program.parser("impaired", __doc__, SCENARIOS).parse_args(arguments)
    namespaces.enter()

    def run(name: str) -> None:
        with cluster.running(args.out / name) as started:
            SCENARIOS[name](started)

    program.run_scenarios(args.scenarios or SCENARIOS, run)
