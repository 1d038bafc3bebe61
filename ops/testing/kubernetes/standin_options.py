"""The command lines of the stand-ins. Like the real programs, they refuse what they do not know."""

import argparse

GROUP_SNAPSHOTS = "CSIVolumeGroupSnapshot"

# The options and feature gates that are implemented here, or that make no difference to the tests.
_CONTROLLER = ("csi-address=", "timeout=", "leader-election", "retry-interval-start=",
               "retry-interval-max=")
_OPTIONS = {
    "csi-provisioner": (*_CONTROLLER, "default-fstype=", "extra-create-metadata", "enable-capacity",
                        "capacity-ownerref-level="),
    "csi-attacher": _CONTROLLER,
    "csi-resizer": (*_CONTROLLER, "handle-volume-inuse-error="),
    "csi-snapshotter": _CONTROLLER,
    "csi-node-driver-registrar": ("csi-address=", "timeout=", "kubelet-registration-path="),
    "snapshot-controller": ("kubeconfig=",)}
_GATES = {"csi-snapshotter": (GROUP_SNAPSHOTS,), "snapshot-controller": (GROUP_SNAPSHOTS,)}


def parse() -> argparse.Namespace:
    """'feature_gates' is the set of the gates that are on."""
    parser = argparse.ArgumentParser()
    programs = parser.add_subparsers(dest="program", required=True)
    for program, options in _OPTIONS.items():
        command = programs.add_parser(program, allow_abbrev=False)
        command.add_argument("--feature-gates", default="")
        for option in options:
            if option.endswith("="):
                command.add_argument(f"--{option[:-1]}", default="")
            else:
                command.add_argument(f"--{option}", action="store_true")
    parsed = parser.parse_args()
    gates = dict(each.split("=") for each in parsed.feature_gates.split(",") if each)
    for gate in set(gates) - set(_GATES.get(parsed.program, ())):
        parser.error(f"unrecognized feature gate: {gate}")
    parsed.feature_gates = {gate for gate, value in gates.items() if value == "true"}
    return parsed
