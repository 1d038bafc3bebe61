"""Translates Cinder's driver interface into operations on volumes."""

from __future__ import annotations

import functools
import math
import re
import urllib.parse
from collections.abc import Callable, Sequence
from typing import Any, TypeVar

from cinder import exception, interface, objects
from cinder.common import constants
from cinder.context import RequestContext, get_admin_context
from cinder.volume import configuration, driver, volume_types, volume_utils
from oslo_config import cfg
from oslo_log import log
from oslo_utils import timeutils

from ashlar_cinder import __version__, policy
from ashlar_cinder.client import AshlarError, Client, Json
from ashlar_cinder.volume import Volume, take_snapshots

LOG = log.getLogger(__name__)
GIB = 1 << 30
ATTACH_SECONDS = 600  # an attachment without a connector after this time was abandoned
UUID = re.compile(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")

OPTIONS = [
    cfg.ListOpt("ashlar_api", default=[], help="The URLs of Ashlar's API instances."),
    cfg.StrOpt("ashlar_token_file", help="The file with a token that has the role volumes."),
    cfg.StrOpt("ashlar_ca", help="The PEM file with the authority of the API's certificates."),
    cfg.BoolOpt("ashlar_auth", default=False,
                help="Whether hosts must authenticate. Their service ashlar-nvme then connects."),
    cfg.StrOpt("ashlar_prefix", default="cinder-",
               help="The beginning of the volumes' names. It must never change."),
    cfg.IntOpt("ashlar_mirrors", default=3, min=1, max=8,
               help="The number of copies, unless the volume type sets it."),
    cfg.StrOpt("ashlar_device_class", default="any",
               help="The class of the devices, unless the volume type sets it."),
    cfg.IntOpt("ashlar_timeout", default=40, min=1,
               help="The seconds for which a request is repeated while the API is unavailable."),
]
cfg.CONF.register_opts(OPTIONS, group=configuration.SHARED_CONF_GROUP)

Result = TypeVar("Result")


def translated(method: Callable[..., Result]) -> Callable[..., Result]:
    """Raises Ashlar's errors as Cinder's."""
    @functools.wraps(method)
    def call(*arguments: Any, **named: Any) -> Result:
        try:
            return method(*arguments, **named)
        except AshlarError as error:
            raise exception.VolumeBackendAPIException(data=str(error)) from error
    return call


def _gib(resource: Json) -> int:
    return int(math.ceil(resource["size"] / GIB))


def _snapshot_name(snapshot: objects.Snapshot) -> str:
    """An adopted snapshot keeps its name, and those of a group share one."""
    if snapshot.group_snapshot_id:
        return f"group-{snapshot.group_snapshot_id}"
    return str(snapshot.provider_id or f"snapshot-{snapshot.id}")


def _invalid(reference: Json, reason: str) -> exception.CinderException:
    return exception.ManageExistingInvalidReference(existing_ref=reference, reason=reason)


@interface.volumedriver
class AshlarDriver(driver.VolumeDriver):
    """Keeps Cinder's volumes in Ashlar, and attaches them over NVMe/TCP. It has no state."""

    VERSION = __version__
    SUPPORTS_ACTIVE_ACTIVE = True  # it takes no local lock, and every call can be repeated

    def __init__(self, *arguments: Any, **named: Any) -> None:
        super().__init__(*arguments, **named)
        self.configuration.append_config_values(OPTIONS)

    @staticmethod
    def get_driver_options() -> list[cfg.Opt]:
        return OPTIONS

    @translated
    def do_setup(self, context: RequestContext) -> None:
        settings = self.configuration
        for option in ("ashlar_api", "ashlar_token_file"):
            if not settings.safe_get(option):
                raise exception.InvalidConfigurationValue(option=option, value="")
        self._prefix = settings.ashlar_prefix
        self._defaults = policy.defaults(settings.ashlar_mirrors, settings.ashlar_device_class)
        self._client = Client(settings.ashlar_api, settings.ashlar_token_file, settings.ashlar_ca,
                              settings.ashlar_timeout)

    @translated
    def check_for_setup_error(self) -> None:
        token = self._client.request("GET", "/token")
        if token["role"] == "viewer" or not self._prefix.startswith(token["prefix"]):
            raise AshlarError(
                "DENIED", f"the token needs the role volumes and the prefix {self._prefix}")

    def _update_volume_stats(self) -> None:
        self._stats = {
            "volume_backend_name": self.configuration.safe_get("volume_backend_name") or "ashlar",
            "vendor_name": "Ashlar",
            "driver_version": self.VERSION,
            "storage_protocol": constants.NVMEOF_TCP,
            "reserved_percentage": self.configuration.reserved_percentage,
            "max_over_subscription_ratio": self.configuration.max_over_subscription_ratio,
            "thin_provisioning_support": True,
            "thick_provisioning_support": False,
            "multiattach": True,
            "online_extend_support": True,
            "QoS_support": True,
            "consistent_group_snapshot_enabled": True,
            **self._capacity()}

    def _capacity(self) -> Json:
        query = {"prefix": self._prefix, "mirrors": self._defaults["mirrors"],
                 "deviceClass": self._defaults["deviceClass"]}
        try:
            pool = self._client.request("GET", f"/capacity?{urllib.parse.urlencode(query)}")
        except AshlarError as error:
            LOG.error("The capacity is unknown: %s", error)
            return {"backend_state": "down", "total_capacity_gb": 0, "free_capacity_gb": 0}
        free = pool.get("freeBytes", 0)
        return {"backend_state": "up",
                "total_capacity_gb": round(pool.get("usableBytes", free) / GIB, 2),
                "free_capacity_gb": round(free / GIB, 2),
                "provisioned_capacity_gb": round(pool["provisionedBytes"] / GIB, 2),
                "total_volumes": pool["volumes"]}

    # ---- volumes

    def _volume(self, volume: objects.Volume) -> Volume:
        return Volume(self._client, f"{self._prefix}volume-{volume.name_id}")

    def _policy(self, type_id: str | None) -> Json:
        if not type_id:
            return policy.with_min_copies(self._defaults)
        qos = volume_types.get_volume_type_qos_specs(type_id)["qos_specs"] or {}
        specs = volume_types.get_volume_type_extra_specs(type_id)
        return policy.with_min_copies({**self._defaults, **policy.of_type(specs, qos)})

    def _clone(self, volume: objects.Volume, source: objects.Volume, snapshot: str | None) -> None:
        self._volume(volume).clone_from(
            self._volume(source), snapshot, volume.size * GIB, self._policy(volume.volume_type_id))

    @translated
    def create_volume(self, volume: objects.Volume) -> None:
        self._volume(volume).create(volume.size * GIB, self._policy(volume.volume_type_id))

    @translated
    def create_cloned_volume(self, volume: objects.Volume, src_vref: objects.Volume) -> None:
        self._clone(volume, src_vref, None)

    @translated
    def create_volume_from_snapshot(self, volume: objects.Volume,
                                    snapshot: objects.Snapshot) -> None:
        self._clone(volume, snapshot.volume, _snapshot_name(snapshot))

    @translated
    def delete_volume(self, volume: objects.Volume) -> None:
        """A protected volume is reported as busy, which leaves it available in Cinder."""
        try:
            self._volume(volume).delete()
        except AshlarError as error:
            if error.code == "CONFLICT":
                raise exception.VolumeIsBusy(message=str(error)) from error
            raise

    @translated
    def extend_volume(self, volume: objects.Volume, new_size: int) -> None:
        self._volume(volume).grow(int(new_size) * GIB)

    @translated
    def retype(self, context: RequestContext, volume: objects.Volume, new_type: Json, diff: Json,
               host: Json) -> bool:
        """Cinder calls it only within one backend, and migrates the volume otherwise."""
        self._volume(volume).set_policy(self._policy(new_type["id"]))
        return True

    # ---- snapshots

    @translated
    def create_snapshot(self, snapshot: objects.Snapshot) -> None:
        take_snapshots(self._client, [self._volume(snapshot.volume)], _snapshot_name(snapshot))

    @translated
    def delete_snapshot(self, snapshot: objects.Snapshot) -> None:
        self._volume(snapshot.volume).delete_snapshot(_snapshot_name(snapshot))

    def snapshot_revert_use_temp_snapshot(self) -> bool:
        """Ashlar keeps the previous content itself, until the revert has succeeded."""
        return False

    @translated
    def revert_to_snapshot(self, context: RequestContext, volume: objects.Volume,
                           snapshot: objects.Snapshot) -> None:
        self._volume(volume).revert(_snapshot_name(snapshot))

    # ---- groups. Ashlar does not record their members, so Cinder's generic code does the rest.

    @translated
    def create_group_snapshot(self, context: RequestContext, group_snapshot: objects.GroupSnapshot,
                              snapshots: Sequence[objects.Snapshot]) -> tuple[None, None]:
        take_snapshots(self._client, [self._volume(each.volume) for each in snapshots],
                       f"group-{group_snapshot.id}")
        return None, None

    @translated
    def create_group_from_src(
            self, context: RequestContext, group: objects.Group, volumes: Sequence[objects.Volume],
            group_snapshot: objects.GroupSnapshot | None = None,
            snapshots: Sequence[objects.Snapshot] | None = None,
            source_group: objects.Group | None = None,
            source_vols: Sequence[objects.Volume] | None = None) -> tuple[None, None]:
        """The generic code would clone the volumes of a group at different instants."""
        if not source_vols:
            raise NotImplementedError()
        sources = {source.id: source for source in source_vols}
        parents = [self._volume(source) for source in source_vols]
        snapshot = f"group-clone-{group.id}"
        try:
            missing = [volume for volume in volumes if not self._volume(volume).find()]
            if missing:
                take_snapshots(self._client, parents, snapshot)
            for volume in missing:
                self._clone(volume, sources[volume.source_volid], snapshot)
        finally:
            for parent in parents:
                parent.delete_snapshot(snapshot)
        return None, None

    # ---- attachments

    def create_export(self, context: RequestContext, volume: objects.Volume,
                      connector: Json) -> None:
        """A publication is all that a host needs."""

    def ensure_export(self, context: RequestContext, volume: objects.Volume) -> None:
        """Publications are durable."""

    def remove_export(self, context: RequestContext, volume: objects.Volume) -> None:
        """terminate_connection has ended the publication."""

    def validate_connector(self, connector: Json) -> None:
        if not str(connector.get("nqn")).startswith("nqn."):
            raise exception.InvalidConnectorException(
                missing="nqn; the host needs nvme-cli and the kernel module nvme-tcp")

    @translated
    def initialize_connection(self, volume: objects.Volume, connector: Json, **_: Any) -> Json:
        self.validate_connector(connector)
        return self._volume(volume).publish(connector["nqn"], self.configuration.ashlar_auth)

    @translated
    def terminate_connection(self, volume: objects.Volume, connector: Json | None,
                             **_: Any) -> bool:
        """Returns whether the host keeps its publication, for another attachment."""
        if not connector:
            self._volume(volume).unpublish(None)
            return False
        nqn = connector.get("nqn")
        others = [each.connector for each in self._attachments(volume)
                  if each.connector or not timeutils.is_older_than(each.created_at, ATTACH_SECONDS)]
        if connector in others:  # Cinder has no record of its own attachments, for copies
            others.remove(connector)
        # An attachment without a connector is in progress, possibly on the same host.
        if any(other.get("nqn") == nqn if other else volume.multiattach for other in others):
            return True
        if nqn:
            self._volume(volume).unpublish(nqn)
        return False

    @staticmethod
    def _attachments(volume: objects.Volume) -> Sequence[objects.VolumeAttachment]:
        """Reads them again, because the volume's own list is as old as the request."""
        return list(objects.VolumeAttachmentList.get_all_by_volume_id(
            volume.obj_context.elevated(), volume.id))

    # ---- adopting and releasing

    def _referenced(self, volume: objects.Volume, reference: Json) -> Json:
        found = self._volume(volume).find()  # an earlier attempt may have renamed it
        if found:
            return found
        if reference.get("source-name"):
            found = Volume(self._client, str(reference["source-name"])).find()
        elif reference.get("source-id"):
            found = next(self._client.items("/volumes", id=reference["source-id"]), {})
        if not found:
            raise _invalid(reference, "no volume has this source-name or source-id")
        obstacle = self._obstacle(found)
        if obstacle:
            raise _invalid(reference, obstacle)
        return found

    def _obstacle(self, found: Json) -> str | None:
        """Returns why a volume cannot be adopted."""
        if any(map(_is_managed, UUID.findall(found["name"]))):
            return "already managed"
        if "rewrite" in found or Volume(self._client, found["name"]).is_published():
            return "in use"
        return None

    @translated
    def manage_existing_get_size(self, volume: objects.Volume, existing_ref: Json) -> int:
        return _gib(self._referenced(volume, existing_ref))

    @translated
    def manage_existing(self, volume: objects.Volume, existing_ref: Json) -> None:
        """Renames it last, so that deleting Cinder's volume after a failure deletes no data."""
        found = self._referenced(volume, existing_ref)
        existing = Volume(self._client, found["name"])
        existing.await_unused()
        existing.set_policy(self._policy(volume.volume_type_id))
        existing.grow(_gib(found) * GIB)
        existing.rename(self._volume(volume).name)

    @translated
    def get_manageable_volumes(self, cinder_volumes: Sequence[objects.Volume],
                               *paging: Any) -> list[Json]:
        managed = {self._volume(volume).name: volume.id for volume in cinder_volumes}
        return list(volume_utils.paginate_entries_list([
            _candidate(found, managed.get(found["name"]), self._obstacle(found))
            for found in self._client.items("/volumes")], *paging))

    def unmanage(self, volume: objects.Volume) -> None:
        """The volume keeps its name."""

    def _referenced_snapshot(self, snapshot: objects.Snapshot, reference: Json) -> Json:
        found = next((each for each in self._volume(snapshot.volume).snapshots()
                      if each["name"] == reference.get("source-name")
                      or str(each["id"]) == reference.get("source-id")), None)
        if not found:
            raise _invalid(reference, "the volume has no such snapshot")
        siblings = objects.SnapshotList.get_all_for_volume(
            snapshot.obj_context.elevated(), snapshot.volume.id)
        managed = any(each.id != snapshot.id and _snapshot_name(each) == found["name"]
                      for each in siblings)
        obstacle = "already managed" if managed else _snapshot_obstacle(found)
        if obstacle:
            raise _invalid(reference, obstacle)
        return found

    @translated
    def manage_existing_snapshot_get_size(self, snapshot: objects.Snapshot,
                                          existing_ref: Json) -> int:
        return _gib(self._referenced_snapshot(snapshot, existing_ref))

    @translated
    def manage_existing_snapshot(self, snapshot: objects.Snapshot, existing_ref: Json) -> Json:
        return {"provider_id": self._referenced_snapshot(snapshot, existing_ref)["name"]}

    @translated
    def get_manageable_snapshots(self, cinder_snapshots: Sequence[objects.Snapshot],
                                 *paging: Any) -> list[Json]:
        managed = {(self._volume(each.volume).name, _snapshot_name(each)): each.id
                   for each in cinder_snapshots}
        return list(volume_utils.paginate_entries_list([
            {"source_reference": {"source-name": found["volume"]}, **_candidate(
                found, managed.get((found["volume"], found["name"])), _snapshot_obstacle(found))}
            for found in self._client.items("/snapshots")], *paging))

    def unmanage_snapshot(self, snapshot: objects.Snapshot) -> None:
        """The snapshot keeps its name."""


def _is_managed(name_id: str) -> bool:
    """A volume that was migrated has another ID in its name."""
    return bool(volume_utils.check_already_managed_volume(name_id)
                or objects.VolumeList.get_all(get_admin_context(), filters={"_name_id": name_id}))


def _snapshot_obstacle(found: Json) -> str | None:
    if found["schedule"]:
        return "its schedule will delete it"
    return None if found["state"] == "taken" else "not taken yet"


def _candidate(found: Json, cinder_id: str | None, obstacle: str | None) -> Json:
    """Returns an entry in a list of manageable volumes or snapshots."""
    reason = "already managed" if cinder_id else obstacle
    return {"reference": {"source-name": found["name"]}, "size": _gib(found), "extra_info": None,
            "cinder_id": cinder_id, "safe_to_manage": not reason, "reason_not_safe": reason}
