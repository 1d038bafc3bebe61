#!/usr/bin/python3
"""Follows docs/start/tutorial.md, and then uses the other resources, with a generated API client.

    api_tutorial.py URL SCRATCH CLUSTER

SCRATCH has the generated package in client/, the file token, and the CA in daemons/ca.pem.
CLUSTER is the directory of ops/local-cluster. The client checks each reply against its schema.
"""

import contextlib
import importlib
import json
import pathlib
import subprocess
import sys
import time

import nbd

MIB = 1 << 20
URL, SCRATCH, CLUSTER = sys.argv[1], pathlib.Path(sys.argv[2]), sys.argv[3]
sys.path.insert(0, str(SCRATCH / "client"))
ashlar = importlib.import_module("ashlar")

client = ashlar.ApiClient(ashlar.Configuration(
    host=URL, access_token=(SCRATCH / "token").read_text(),
    ssl_ca_cert=str(SCRATCH / "daemons" / "ca.pem")))
cluster, volumes = ashlar.ClusterApi(client), ashlar.VolumesApi(client)
snapshots, backups = ashlar.SnapshotsApi(client), ashlar.BackupsApi(client)
servers, jobs = ashlar.ServersApi(client), ashlar.JobsApi(client)


def until(what, probe):
    deadline = time.monotonic() + 120
    while not (value := probe()):
        assert time.monotonic() < deadline, f"timed out: {what}"
        time.sleep(0.1)
    return value


def finish(job, state="succeeded"):
    until(job.kind, lambda: jobs.get_job(job.id).state != "running")
    job = jobs.get_job(job.id)
    assert job.state == state, job
    return job


@contextlib.contextmanager
def attached(uri):
    disk = nbd.NBD()
    disk.connect_uri(uri)
    yield disk
    with contextlib.suppress(nbd.Error):
        disk.shutdown()


def uri_at_server_1(volume):
    address = servers.get_server("server-1").nbd
    return next(uri for uri in volumes.get_placement(volume).uris if address in uri)


def write(volume, byte, size):
    with attached(uri_at_server_1(volume)) as disk:
        disk.pwrite(bytes([byte]) * size, 0)
        disk.flush()


def check_content(volume):
    with attached(uri_at_server_1(volume)) as disk:
        assert disk.pread(3 * MIB, 0) == b"\xbb" * MIB + b"\xaa" * MIB + bytes(MIB), volume


def control(*words):
    subprocess.run(["./local-cluster", *words, "--dir", CLUSTER], check=True)


def tutorial():
    until("three servers", lambda: cluster.get_health().servers_alive == 3)
    assert cluster.get_cluster().available > 0
    volumes.create_volume(ashlar.NewVolume(name="demo", size=16 * MIB, labels={"team": "db"}))
    write("demo", 0xaa, 2 * MIB)
    until("healthy", lambda: [
        row.health for row in volumes.list_volumes(label="team=db").items] == ["healthy"])

    control("kill", "server-2")
    write("demo", 0xbb, MIB)
    until("degraded", lambda: volumes.get_volume("demo").health == "degraded")
    until("unhealthy", lambda: not cluster.get_health().healthy)
    until("explained", lambda: any("server-2 sends no heartbeats" in finding.cause
                                   for finding in volumes.explain_volume("demo").findings))
    control("restart", "server-2")
    until("healthy", lambda: volumes.get_volume("demo").health == "healthy")
    events = ashlar.EventsApi(client).list_events(volume="demo").items
    assert {"volume-created", "mirror-left", "mirror-returned"} <= {row.kind for row in events}
    assert any("tutorial" in row.message for row in events), events

    snapshots.create_snapshot("demo", ashlar.NewSnapshot(name="before"))
    write("demo", 0xcc, MIB)
    result = finish(snapshots.revert_volume("demo", "before")).result
    assert result.bytes == MIB, result
    check_content("demo")
    assert snapshots.get_snapshot("demo", result.kept_snapshot).state == "taken"


def clone_and_rename():
    clone = snapshots.clone_snapshot("demo", "before", ashlar.NewClone(name="clone"))
    finish(volumes.flatten_volume("clone"))
    assert volumes.grow_volume("clone", ashlar.NewSize(size=32 * MIB)).size == 32 * MIB
    renamed = volumes.rename_volume("clone", ashlar.NewName(name="copy"))
    assert (renamed.id, renamed.dependent) == (clone.id, False)
    check_content("copy")


def backup_and_restore():
    name = finish(backups.create_backup("main", "demo", ashlar.NewBackup())).result.backup
    assert [row.name for row in backups.list_backups("main", "demo").items] == [name]
    finish(backups.verify_backup("main", "demo", name))
    finish(backups.restore_backup("main", "demo", name, ashlar.Restore(to="restored")))
    check_content("restored")

    def restore():
        return backups.restore_backup("main", "demo", name, ashlar.Restore(to="partial"),
                                      idempotency_key="restore-1")
    volumes.create_volume(ashlar.NewVolume(name="partial", size=16 * MIB))
    write("partial", 0xdd, 3 * MIB)
    job = finish(restore(), "failed")
    assert job.error.code == "ALREADY_EXISTS", job
    # ApiIT sets the label that a killed attempt at the job leaves. The API refuses to set it.
    volumes.change_labels("partial", ashlar.LabelChange(set={"job": job.id}))
    print("waiting for the label", flush=True)
    until("the label", lambda: "ashlar.io/restoring" in volumes.get_volume("partial").labels)
    assert finish(restore()).result.kept_snapshot
    check_content("partial")
    assert volumes.get_volume("partial").labels == {"ashlar.io/restored-by": job.id}

    finish(backups.delete_backup("main", "demo", name))
    assert backups.list_backups("main", "demo").items == []


def publish_and_fence():
    publications = ashlar.PublicationsApi(client)
    host = ashlar.NewPublication(node="nqn.2014-08.org.example:host", shared=True)
    assert len(publications.publish_volume("demo", host).nvme.addresses) == 3
    node = publications.publish_volume("demo", ashlar.NewPublication(node="vm", shared=True))
    with attached(node.nbd.uris[0]) as disk:
        disk.pwrite(b"\xbb" * 4096, 0)
        volumes.hand_over_volume("demo", ashlar.NewCoordinator())
        publications.unpublish_volume("demo", "vm")
        with contextlib.suppress(nbd.Error):
            disk.pwrite(b"\xee" * 4096, 0)
            raise AssertionError("a fenced node has written")
    assert [row.node for row in publications.list_publications("demo").items] == [host.node]


def maintenance():
    finish(servers.enter_maintenance("server-3", ashlar.MaintenanceEntry()))
    assert [row.name for row in servers.list_servers().items if row.maintenance] == ["server-3"]
    finish(servers.exit_maintenance("server-3", ashlar.MaintenanceExit()))


def errors():
    try:
        volumes.get_volume("missing")
        raise AssertionError("a missing volume was found")
    except ashlar.ApiException as error:
        assert (error.status, json.loads(error.body)["code"]) == (404, "NOT_FOUND")


def cancel_a_revert():
    volumes.create_volume(ashlar.NewVolume(name="slow", size=32 * MIB))
    with attached(uri_at_server_1("slow")) as disk:  # reverting it takes a request for each block
        disk.pwrite((b"\1" * 4096 + bytes(4096)) * 4096, 0)
    snapshots.create_snapshot("slow", ashlar.NewSnapshot(name="s"))
    write("slow", 2, 32 * MIB)
    volumes.change_policy("slow", ashlar.Policy(iops=500))
    job = snapshots.revert_volume("slow", "s", delete_previous=True)
    until("progress", lambda: jobs.get_job(job.id).progress > 0)
    assert finish(jobs.cancel_job(job.id), "failed").cancelled
    volumes.change_policy("slow", ashlar.Policy(iops=0))
    finish(ashlar.RewritesApi(client).undo_rewrite("slow"))
    with attached(uri_at_server_1("slow")) as disk:
        assert disk.pread(32 * MIB, 0) == b"\2" * 32 * MIB
    volumes.delete_volume("slow", force=True, snapshots=True)


for step in (tutorial, clone_and_rename, backup_and_restore, publish_and_fence, maintenance,
             errors, cancel_a_revert):
    step()
print("all steps passed")
