"""Converts the extra specs and the QoS specs of a volume type to a volume's policy."""

from collections.abc import Callable, Mapping

from ashlar_cinder.client import AshlarError, Json

SCOPE = "ashlar:"
LIMITS = {"total_iops_sec": "iops", "total_bytes_sec": "bytesPerSecond"}


def _number(text: str) -> int:
    if not text.isdecimal():
        raise ValueError("a whole number")
    return int(text)


def _boolean(text: str) -> bool:
    word = text.lower().removeprefix("<is>").strip()
    if word not in ("true", "false"):
        raise ValueError("True or False")
    return word == "true"


SPECS: Mapping[str, tuple[str, Callable[[str], object]]] = {
    "ashlar:mirrors": ("mirrors", _number),
    "ashlar:min_in_sync": ("minInSync", _number),
    "ashlar:min_copies": ("minCopies", _number),
    "ashlar:device_class": ("deviceClass", str),
    "ashlar:strict_zones": ("strictZones", _boolean),
    "ashlar:burst_seconds": ("burstSeconds", _number),
    "ashlar:compression": ("compression", str),
    **{key: (field, _number) for key, field in LIMITS.items()},
}


def defaults(mirrors: int, device_class: str) -> Json:
    """Resets placement and limits, so that a clone or a retyped volume keeps none of another type.

    Other settings are sent only if a type names them, because an earlier API refuses them.
    """
    return {"mirrors": mirrors, "minInSync": 1, "deviceClass": device_class,
            "strictZones": False, "iops": 0, "bytesPerSecond": 0, "burstSeconds": 0}


def with_min_copies(policy: Json) -> Json:
    """Adds the default minimum of copies as a number, because the API of 0.3.0 refuses 0."""
    return {"minCopies": 2 if policy["mirrors"] >= 3 else 1, **policy}


def of_type(extra_specs: Mapping[str, str], qos: Json) -> Json:
    """Returns the settings that a type changes. It ignores the specs of other drivers."""
    specs = {key.lower(): value for key, value in extra_specs.items()
             if key.lower().startswith(SCOPE)}
    if qos.get("consumer") in ("back-end", "both"):
        specs.update((key.lower(), value) for key, value in qos["specs"].items()
                     if key.lower() in LIMITS)
    policy = {}
    for key, value in specs.items():
        if key not in SPECS:
            known = ", ".join(name for name in SPECS if name.startswith(SCOPE))
            raise AshlarError("INVALID", f"the extra spec {key!r} is not one of {known}")
        field, parse = SPECS[key]
        try:
            policy[field] = parse(str(value).strip())
        except ValueError as expected:
            raise AshlarError("INVALID", f"{key} must be {expected}, not {value!r}") from None
    return policy
