"""Runs the test in namespaces of its own, and removes what would outlive them.

Processes, mounts and networks end with their namespaces. Control groups, loop devices and the
scratch directory do not. A supervisor process removes these, also when the command is killed. If
the supervisor is killed too, the next run removes them.
"""

import contextlib
import errno
import fcntl
import os
import pathlib
import select
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Sequence

from ..harness.namespaces import ISOLATED
from ..harness.processes import DIES_WITH_PARENT, await_true, check

SCRATCH_VARIABLE = "ASHLAR_KUBERNETES_SCRATCH"  # set only inside the sandbox
PARENT, PREFIX = pathlib.Path("/var/tmp"), "ashlar-kubernetes-"
LOOP_DEVICES = 24
FIRST_LOOP_NUMBER = 1000  # other programs get the lowest free number
# The file of a control group that freezes it, and the values that freeze and thaw.
FREEZERS = (("freezer.state", "FROZEN", "THAWED"), ("cgroup.freeze", "1", "0"))
LOOP_CLR_FD, LOOP_CTL_ADD, LOOP_CTL_REMOVE = 0x4C01, 0x4C80, 0x4C81


def scratch() -> pathlib.Path | None:
    """Returns the scratch directory inside the sandbox, and None outside it."""
    return pathlib.Path(os.environ[SCRATCH_VARIABLE]) if SCRATCH_VARIABLE in os.environ else None


def recorded(directory: pathlib.Path, name: str) -> list[str]:
    """Returns the 'cgroups' or the numbers of the 'loop-devices' that a sandbox owns."""
    file = directory / name
    return file.read_text().splitlines() if file.exists() else []


def run(command: Sequence[str]) -> int:
    """Runs the command in a new sandbox, and returns its exit code after the clean-up."""
    reader, writer = os.pipe()
    supervisor = os.fork()
    if supervisor == 0:
        os.close(writer)
        os.setpgid(0, 0)  # a signal to the command's process group must not reach it
        sys.exit(_supervise(command, reader))
    # The supervisor stops the sandbox when the pipe has data, or is closed by this process's death.
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: os.write(writer, b"."))
    return os.waitstatus_to_exitcode(os.waitpid(supervisor, 0)[1])


def enter(command: Sequence[str], env: dict[str, str]) -> None:
    """Replaces this process with a command inside the running sandbox."""
    running = [each for each in _sandboxes() if _is_locked(each)]
    check(len(running) == 1, f"{len(running)} clusters are running: start one with --keep")
    unshare = (running[0] / "pid").read_text()
    first = pathlib.Path(f"/proc/{unshare}/task/{unshare}/children").read_text().strip()
    os.execvpe("nsenter", ["nsenter", "--target", first, "--mount", "--net", "--pid",
                           f"--wdns={os.getcwd()}", *command],
               env | {SCRATCH_VARIABLE: str(running[0])})


def _supervise(command: Sequence[str], stop: int) -> int:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    with _locked(PARENT):  # another run must not see the new directory before it is locked
        for abandoned in _sandboxes():
            if not _is_locked(abandoned):
                _remove(abandoned)
        directory = pathlib.Path(tempfile.mkdtemp(prefix=PREFIX, dir=PARENT))
        fcntl.flock(os.open(directory, os.O_RDONLY), fcntl.LOCK_EX)
    with contextlib.ExitStack() as cleanup:
        cleanup.callback(_remove, directory)
        _add_loop_devices(directory)
        groups = [own / directory.name for own in _own_cgroups()]
        (directory / "cgroups").write_text("".join(f"{group}\n" for group in groups))
        for group in groups:
            create_cgroup(group)
        sandbox = subprocess.Popen(
            [*DIES_WITH_PARENT, *ISOLATED, *command],
            env=os.environ | {SCRATCH_VARIABLE: str(directory)}, stdin=subprocess.DEVNULL)
        cleanup.callback(sandbox.kill)
        (directory / "pid").write_text(str(sandbox.pid))
        stopped = stop in select.select([stop, os.pidfd_open(sandbox.pid)], [], [])[0]
        code = 1 if stopped else sandbox.wait()
    return code


def _sandboxes() -> list[pathlib.Path]:
    return [each for each in PARENT.glob(f"{PREFIX}*") if each.lstat().st_uid == 0]


@contextlib.contextmanager
def _locked(directory: pathlib.Path, flags: int = 0) -> Iterator[None]:
    descriptor = os.open(directory, os.O_RDONLY)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | flags)
        yield
    finally:
        os.close(descriptor)


def _is_locked(directory: pathlib.Path) -> bool:
    try:
        with _locked(directory, fcntl.LOCK_NB):
            return False
    except BlockingIOError:
        return True


def _own_cgroups() -> list[pathlib.Path]:
    """Returns the parents of the sandbox's control groups, one in each hierarchy."""
    root = pathlib.Path("/sys/fs/cgroup")
    if (root / "cgroup.procs").exists():
        return [root]  # in version 2, no other group with processes can delegate controllers
    groups = []
    for line in pathlib.Path("/proc/self/cgroup").read_text().splitlines():
        _, controllers, path = line.split(":", 2)
        groups.append(root / (controllers.removeprefix("name=") or "unified") / path.lstrip("/"))
    return [group for group in groups if group.exists()]


def create_cgroup(group: pathlib.Path) -> None:
    group.mkdir()
    if (group / "cgroup.controllers").exists():
        controllers = (group / "cgroup.controllers").read_text().split()
        (group / "cgroup.subtree_control").write_text(" ".join(f"+{c}" for c in controllers))
    else:
        for name in ("cpuset.cpus", "cpuset.mems"):
            if (group / name).exists():
                (group / name).write_text((group.parent / name).read_text())


def _add_loop_devices(directory: pathlib.Path) -> None:
    """The nodes see only these devices, so that the clean-up knows which ones to detach."""
    with open("/dev/loop-control", "rb") as control, (directory / "loop-devices").open("w") as out:
        number, added = FIRST_LOOP_NUMBER, 0
        while added < LOOP_DEVICES:
            with contextlib.suppress(FileExistsError):
                print(fcntl.ioctl(control, LOOP_CTL_ADD, number), file=out, flush=True)
                added += 1
            number += 1


def _remove(directory: pathlib.Path) -> None:
    groups = [pathlib.Path(line) for line in recorded(directory, "cgroups")]
    await_true(f"the removal of the control groups {directory.name}",
               lambda: all([_remove_cgroup(group) for group in groups]))
    devices = {int(line) for line in recorded(directory, "loop-devices")}

    def remove_devices() -> bool:
        devices.difference_update([number for number in devices if _remove_loop_device(number)])
        return not devices

    await_true(f"the removal of the loop devices of {directory}", remove_devices)
    shutil.rmtree(directory)


def _remove_cgroup(group: pathlib.Path) -> bool:
    for each, _, files in os.walk(group, topdown=False):
        for file, _, thaw in FREEZERS:
            if file in files:  # a frozen process cannot exit
                pathlib.Path(each, file).write_text(thaw)
        with contextlib.suppress(OSError):  # its processes are still exiting
            os.rmdir(each)
    return not group.exists()


def _remove_loop_device(number: int) -> bool:
    with contextlib.suppress(OSError), open(f"/dev/loop{number}", "rb") as device:
        fcntl.ioctl(device, LOOP_CLR_FD)
    with open("/dev/loop-control", "rb") as control:
        try:
            fcntl.ioctl(control, LOOP_CTL_REMOVE, number)
        except OSError as failure:
            return failure.errno == errno.ENODEV
    return True
