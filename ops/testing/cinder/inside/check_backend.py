"""What Tempest does not check without Nova: the effect of Cinder's requests on Ashlar."""

import configparser
import json
import subprocess
from typing import Any

from tempest.api.volume import base
from tempest.common import waiters

from ashlar_cinder.client import Client


def connect() -> Client:
    file = configparser.ConfigParser(strict=False)
    file.read("/etc/cinder/cinder.conf")
    backend = file["ashlar"]
    return Client(backend["ashlar_api"].split(","), backend["ashlar_token_file"],
                  backend["ashlar_ca"], 60)


def ashlar(volume: dict[str, Any], below: str = "") -> Any:
    return connect().request("GET", f"/volumes/cinder-volume-{volume['id']}{below}")


class BackendTest(base.BaseVolumeAdminTest):
    volume_min_microversion = "3.60"

    def test_a_retype_replaces_the_mirrors_and_the_limits(self) -> None:
        limited = self.create_volume_type(extra_specs={"ashlar:mirrors": "2"})
        qos = self.create_test_qos_specs(consumer="back-end", total_iops_sec="500")
        self.admin_volume_qos_client.associate_qos(qos["id"], limited["id"])
        self.addCleanup(self.admin_volume_qos_client.disassociate_all_qos, qos["id"])
        plain = self.create_volume_type()
        volume = self.create_volume(volume_type=limited["name"])
        before = ashlar(volume)["policy"]

        self.volumes_client.retype_volume(volume["id"], new_type=plain["name"])
        waiters.wait_for_volume_retype(self.volumes_client, volume["id"], plain["name"])

        self.assertEqual([(2, 500), (3, 0)], [(policy["mirrors"], policy["iops"])
                                              for policy in (before, ashlar(volume)["policy"])])

    def test_a_host_is_fenced_with_its_last_attachment(self) -> None:
        shared = self.create_volume_type(extra_specs={"multiattach": "<is> True"})
        volume = self.create_volume(volume_type=shared["name"])
        attachments = []
        for number, host in enumerate("aab"):
            connector = {"nqn": f"nqn.{host}", "host": host, "mountpoint": f"/dev/vd{number}"}
            body = {"attachment": {"volume_uuid": volume["id"], "connector": connector}}
            made = json.loads(self.volumes_client.post("attachments", json.dumps(body))[1])
            self.assertEqual(3, len(made["attachment"]["connection_info"]["portals"]))
            attachments.append(f"attachments/{made['attachment']['id']}")
            self.volumes_client.post(f"{attachments[-1]}/action", '{"os-complete": null}')

        for attachment, left in zip(attachments, (["nqn.a", "nqn.b"], ["nqn.b"], [])):
            self.volumes_client.delete(attachment)
            self.assertEqual(
                left, [each["node"] for each in ashlar(volume, "/publications")["items"]])

    def test_what_is_managed_is_not_offered_again(self) -> None:
        volume = self.create_volume()
        snapshot = self.create_snapshot(volume["id"])
        for kind, known in (("volumes", volume), ("snapshots", snapshot)):
            body = self.admin_volume_client.get(f"manageable_{kind}/detail?host=localhost@ashlar")
            self.assertEqual([False], [each["safe_to_manage"]
                                       for each in json.loads(body[1])[f"manageable-{kind}"]
                                       if each["cinder_id"] == known["id"]])

    def test_a_killed_driver_leaves_nothing_that_a_repetition_does_not_clean_up(self) -> None:
        # Cinder and Tempest cannot share one process's configuration.
        self.assertEqual(0, subprocess.call(["python3", "/test/kill_driver.py"]))
