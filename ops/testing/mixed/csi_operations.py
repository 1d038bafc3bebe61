"""Operations that use the CSI controller: group snapshots, changed blocks, attributes, deletion."""

from ..harness.protobuf import Message, Value, encode
from . import csi, operations
from .capture import Capture
from .content import MIB
from .errors import Violation
from .image import Image, check_diff
from .operations import operation
from .task import Task
from .volume import Volume


@operation(volumes=2)
def csi_group_snapshot(task: Task, *volumes: Volume) -> None:
    name = task.name("g")
    with Capture(volumes) as capture:
        reply, = _call(task, "GroupController/CreateVolumeGroupSnapshot",
                       (1, name), *[(2, volume.name) for volume in volumes])
    group = reply.message(1)
    members = {member.string(3): member for member in group.messages(2)}
    if set(members) != {volume.name for volume in volumes}:
        raise Violation(f"the group snapshot {name} is of {sorted(members)}")
    ids = {volume: members[volume.name].string(2) for volume in volumes}
    images = {volume: capture.image(volume, members[volume.name].integer(1)) for volume in volumes}
    for volume in volumes:
        task.verify_snapshot(ids[volume], images[volume])
    capture.check_order(name, images)
    _call(task, "GroupController/DeleteVolumeGroupSnapshot",
          (1, group.string(1)), *[(2, each) for each in ids.values()])


@operation()
def csi_changed_blocks(task: Task, volume: Volume) -> None:
    base = next(iter(volume.snapshots), None) or operations.snapshot(task, volume)
    target = operations.snapshot(task, volume)
    _check_ranges(task, "Delta", volume.snapshots[base], volume.snapshots[target],
                  (1, f"{volume.name}@{base}"), (2, f"{volume.name}@{target}"))


@operation()
def csi_modify(task: Task, volume: Volume) -> None:
    wanted = {"mirrors": task.rng.choice([2, 3]), "bandwidth": task.rng.choice([0, 8 * MIB])}
    _call(task, "Controller/ControllerModifyVolume", (1, volume.name),
          (3, {key: str(value) for key, value in wanted.items()}))
    mirrors = task.query("volume", "list", "--prefix", volume.name)["volumes"][0]["mirrors"]
    if mirrors != wanted["mirrors"]:
        raise Violation(f"{volume.name} has {mirrors} mirrors after it was modified to {wanted}")


@operation(exclusive=True)
def csi_restore_deleted(task: Task, volume: Volume) -> None:
    """A snapshot is read, listed and restored after its volume was deleted."""
    name = operations.snapshot(task, volume)
    snapshot, image, restored = f"{volume.name}@{name}", volume.snapshots[name], task.name("v")
    _call(task, "Controller/DeleteVolume", (1, volume.name))
    task.verify_snapshot(snapshot, image)
    _check_ranges(task, "Allocated", Image(image.size), image, (1, snapshot))
    _call(task, "Controller/CreateVolume", (1, restored),
          (3, csi.SINGLE_WRITER_BLOCK_DEVICE), (6, encode((1, encode((1, snapshot))))))
    copy = task.add(restored, image.copy(), volume.encrypted)
    operations.delete(task, volume)
    task.verify(copy)


def _check_ranges(task: Task, kind: str, before: Image, after: Image,
                  *request: tuple[int, Value]) -> None:
    responses = _call(task, f"SnapshotMetadata/GetMetadata{kind}", *request)
    if {response.integer(2) for response in responses} != {after.size}:
        raise Violation(f"GetMetadata{kind} of {request} does not report the size {after.size}")
    check_diff(f"GetMetadata{kind} of {request}", before, after,
               [(block.integer(1), block.integer(2), False)
                for response in responses for block in response.messages(3)])


def _call(task: Task, method: str, *request: tuple[int, Value]) -> list[Message]:
    world = task.world
    return task.retry(lambda: csi.call(world.cluster, world.threads, method, encode(*request)))
