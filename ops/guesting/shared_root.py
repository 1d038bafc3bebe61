"""A guest that runs this machine's programs, including Ashlar's launcher, through virtiofs."""

import contextlib
import pathlib
import shutil
import subprocess
import tempfile
from collections.abc import Iterator, Sequence

import parts
from cluster import Failed, until
from guest import Guest
from stage import Stage

LIMIT = 240  # seconds; a JVM starts in an emulated machine
MEMORY_MIB = 1024


@contextlib.contextmanager
def background(log: pathlib.Path, ready: pathlib.Path, *command: object) -> Iterator[None]:
    """Runs a program for the length of the block, which begins when the file `ready` exists."""
    words = ["setpriv", "--pdeathsig", "KILL", *map(str, command)]
    with log.open("wb") as output, subprocess.Popen(words, stdout=output, stderr=output) as process:
        try:
            until(f"{command[0]} starts", lambda: ready.exists() or process.poll() is not None,
                  LIMIT)
            if not ready.exists():
                raise Failed(f"{command[0]} exited with {process.returncode}; see {log}")
            yield
        finally:
            process.terminate()


@contextlib.contextmanager
def boot(stage: Stage, modules: Sequence[str] = (), network_options: str = "",
         devices: Sequence[str] = ()) -> Iterator[Guest]:
    """Boots a guest that has the functions of node.sh, and qemu's user networking."""
    virtiofsd = shutil.which("virtiofsd", path="/usr/libexec:/usr/lib/qemu")
    if not virtiofsd:
        raise Failed("virtiofsd is missing: install the package virtiofsd or qemu-system-common")
    with contextlib.ExitStack() as stack:
        root = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()), "root.sock")
        stack.enter_context(background(
            stage.directory / "virtiofsd.log", root, virtiofsd, f"--socket-path={root}",
            "-o", "source=/", "-o", "cache=always", "-o", "sandbox=chroot"))
        guest = stack.enter_context(contextlib.closing(Guest(
            stage.directory, memory=MEMORY_MIB,
            extra=[(parts.HERE / "node.sh", "/node.sh")], modules=modules,
            devices=("-netdev", f"user,id=net{network_options}",
                     "-device", "virtio-net-pci,netdev=net",
                     "-object", f"memory-backend-memfd,id=memory,size={MEMORY_MIB}M,share=on",
                     "-numa", "node,memdev=memory",
                     "-chardev", f"socket,id=root,path={root}",
                     "-device", "vhost-user-fs-pci,chardev=root,tag=host", *devices))))
        guest.do(f". /node.sh && prepare_node {parts.OPS} {parts.jdk()}", LIMIT)
        stage.say(f"{guest.greeting}, up after {guest.boot_seconds:.1f} s")
        yield guest
