"""Operations on the audit log and the cluster's keys."""

from . import operations
from .errors import Violation
from .operations import operation
from .task import Task
from .volume import Volume


@operation(volumes=0)
def audit(task: Task) -> None:
    """Each change leaves one record, however often a fault makes its request repeat."""
    volume = operations.create(task)
    operations.grow(task, volume)
    records = task.query("audit", "--subject", volume.name, "--result", "ok")["records"]
    found = [(record["action"], record["actor"]) for record in records
             if record["action"] != "volume.reconnect"]
    if [action for action, _ in found] != ["volume.create", "volume.grow"] or not all(
            actor == "token:mixed" or actor.startswith("root@") for _, actor in found):
        raise Violation(f"the audit log of {volume.name} has {found}")


@operation(needs_tls=True)
def replace_keys(task: Task, volume: Volume) -> None:
    """Clients keep working, and an earlier backup still restores."""
    backup = operations.back_up(task, volume)
    with task.world.authority:
        task.command("secret", "replace", "authority")
        task.command("secret", "replace", "sealing-key")
    operations.check_backup(task, volume, *backup)
