"""nfs_load.py WORKLOAD FILE [SERVER LIBNFS]: prints the requests per second, one at a time.

With a server, it uses libnfs 6, because this machine's kernel may have no NFS client.
"""

import ctypes
import os
import random
import sys
import time

SECONDS, FILE_BYTES = 4, 256 << 20
# The bytes of a request, whether it writes, and the writes between two syncs.
WORKLOADS = {"4 KiB write with fsync": (4096, True, 1), "4 KiB cached read": (4096, False, 0),
             "1 MiB write": (1 << 20, True, 64), "1 MiB cached read": (1 << 20, False, 0)}


class Local:
    def __init__(self, path: str) -> None:
        self._file = os.open(path, os.O_RDWR)

    def transfer(self, write: bool, offset: int, data: "ctypes.Array[ctypes.c_char]") -> int:
        return (os.pwritev if write else os.preadv)(self._file, [memoryview(data)], offset)

    def sync(self) -> None:
        os.fsync(self._file)


class Remote:
    def __init__(self, path: str, server: str, library: str) -> None:
        self._library = ctypes.CDLL(library)
        self._library.nfs_init_context.restype = ctypes.c_void_p
        self._library.nfs_get_error.restype = ctypes.c_char_p
        self._nfs, self._file = ctypes.c_void_p(self._library.nfs_init_context()), ctypes.c_void_p()
        self._call("set_version", 4)
        self._call("mount", server.encode(), b"/share")
        self._call("open", path.encode(), os.O_RDWR, ctypes.byref(self._file))

    def _call(self, name: str, *arguments: object) -> int:
        result = int(getattr(self._library, f"nfs_{name}")(self._nfs, *arguments))
        if result < 0:
            sys.exit(f"nfs_{name} has failed: {self._library.nfs_get_error(self._nfs)}")
        return result

    def transfer(self, write: bool, offset: int, data: "ctypes.Array[ctypes.c_char]") -> int:
        return self._call("pwrite" if write else "pread", self._file, data,
                          ctypes.c_size_t(len(data)), ctypes.c_uint64(offset))

    def sync(self) -> None:
        self._call("fsync", self._file)


def main(workload: str, path: str, *remote: str) -> None:
    size, write, sync_every = WORKLOADS[workload]
    file: Local | Remote = Remote(path, *remote) if remote else Local(path)
    data, count, began = ctypes.create_string_buffer(os.urandom(size), size), 0, time.monotonic()
    while time.monotonic() - began < SECONDS or (write and count % sync_every):
        if file.transfer(write, random.randrange(0, FILE_BYTES, size), data) != size:
            sys.exit("a request was short")
        count += 1
        if write and count % sync_every == 0:
            file.sync()
    print(count / (time.monotonic() - began))


if __name__ == "__main__":
    main(*sys.argv[1:])
