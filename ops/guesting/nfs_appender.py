"""Runs in a guest: nfs_appender.py DIRECTORY NAME OTHER_NAME STATE_DIRECTORY

Appends consecutive numbers to one file under a lock, creates a file for each, and holds a second
lock throughout, which it also tries to take from the other guest. STATE_DIRECTORY gets the file
'acknowledged'. It stops when the file 'stop' appears there, or at the first error.
"""

import errno
import fcntl
import os
import pathlib
import sys
import time


def try_lock(descriptor: int) -> bool:
    try:
        fcntl.lockf(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
        return True
    except OSError as failure:
        if failure.errno not in (errno.EAGAIN, errno.EACCES):
            raise
        return False


def append(log: int, name: str) -> int:
    """The caller holds the lock. Two owners would write the same number."""
    size = os.fstat(log).st_size
    number = int(os.pread(log, 32, size - 32).split()[0]) + 1 if size else 1
    time.sleep(0.1)
    os.pwrite(log, f"{number} {name}".ljust(31).encode() + b"\n", size)
    os.fsync(log)
    return number


def main(share: pathlib.Path, name: str, other: str, state: pathlib.Path) -> None:
    log, own, others = (os.open(share / file, os.O_RDWR | os.O_CREAT)
                        for file in ("log", f"{name}.lock", f"{other}.lock"))
    fcntl.lockf(own, fcntl.LOCK_EX)
    (share / f"{name}.locked").touch()
    while f"{other}.locked" not in os.listdir(share):
        time.sleep(0.2)
    while not (state / "stop").exists():
        if try_lock(others):
            sys.exit(f"{name} has got the lock that {other} holds")
        os.pwrite(own, b"held", 0)  # fails if the lock was lost
        os.fsync(own)
        if try_lock(log):
            number = append(log, name)
            fcntl.lockf(log, fcntl.LOCK_UN)
            (share / f"number-{number}").mkdir()  # nothing syncs it
            with (state / "acknowledged").open("a") as acknowledged:
                print(number, time.monotonic(), file=acknowledged)
        time.sleep(0.15)
    (share / f"{name}.stopped").touch()
    while f"{other}.stopped" not in os.listdir(share):
        time.sleep(0.2)


if __name__ == "__main__":
    main(pathlib.Path(sys.argv[1]), sys.argv[2], sys.argv[3], pathlib.Path(sys.argv[4]))
