"""The NVMe scenarios in which other projects' tools judge the target: tshark and blktests."""

import collections
import dataclasses
import os
import pathlib
import re
import shutil

import nvme_parts
import parts
from attached import scenario
from cluster import Failed, run
from nvme_host import CLUSTER, DIGESTS, HOST_ID, HOST_NQN, Host, boot
from stage import Stage

PDU_TYPES = {"0": "ICReq", "1": "ICResp", "4": "CapsuleCommand", "5": "CapsuleResponse",
             "6": "H2CData", "7": "C2HData", "9": "R2T"}
BAD_DIGEST = "0"  # tshark's checksum status
GOOD_DIGEST = "1"

# The other tests need Linux's own target, a PCI device, or a feature that Ashlar lacks.
BLKTESTS = "003 004 005 006 008 010 012 014 018 019 021 022 023 025 026 027 028 029 040 047"
XFS_BLKTEST = "012"  # it needs a larger image than the others
BLKTEST_LIMIT = 1800
# blktests requires the module of Linux's own target, even if it does not use it.
BLKTEST_PROGRAMS = dataclasses.replace(nvme_parts.EXTENDED,
                                       modules=(*nvme_parts.EXTENDED.modules, "nvmet_tcp"))


@scenario(*CLUSTER, slow=True)
def nvme_capture(stage: Stage) -> None:
    """tshark decodes the guest's traffic, with and without digests, and finds no malformed packet
    and no wrong digest"""
    if not shutil.which("tshark"):
        raise Failed("tshark is missing: install the package tshark")
    capture = stage.directory / "nvme.pcap"
    with boot(stage, capture=capture) as host:
        volume = host.create(stage.volume, 16)
        for digests in ("", DIGESTS):
            host.do(f"nvme connect-all {volume.addresses[0].options} {digests}")
            disk = host.disk(volume)
            host.await_paths(volume, 3)
            host.do(f"dd if=/dev/urandom of={disk} bs=256k count=2 oflag=direct conv=fsync")
            host.do(f"write_block {disk} 0 A && dd if={disk} of=/dev/null bs=256k count=2"
                    f" iflag=direct && blkdiscard {disk} && nvme write-zeroes {disk} -c 7")
            # Not error-log: tshark 4.0 reads 66 bytes of a 64-byte entry, and calls it malformed.
            for command in ("id-ctrl", "id-ns", "ns-descs", "smart-log", "ana-log"):
                host.do(f"nvme {command} {disk} >/dev/null")
            host.disconnect(volume)
    stage.say(check_capture(capture, [address.port for address in volume.addresses]))


def check_capture(capture: pathlib.Path, ports: list[int]) -> str:
    """Returns a summary."""
    def tshark(*options: str) -> str:
        return str(run("tshark", "-r", capture, *(f"-dtcp.port=={port},nvme-tcp" for port in ports),
                       "-o", f"nvme-tcp.subsystem_ports:{','.join(map(str, ports))}",
                       "-o", "nvme-tcp.check_hdgst:TRUE", "-o", "nvme-tcp.check_ddgst:TRUE",
                       *options))

    def count(field: str) -> collections.Counter[str]:
        return collections.Counter(tshark("-T", "fields", "-e", field).replace(",", " ").split())

    if faulty := tshark("-Y", "_ws.malformed || _ws.expert.severity == error"):
        raise Failed(f"tshark finds errors in {capture}:\n{faulty}")
    types = count("nvme-tcp.type")
    if types.keys() != PDU_TYPES.keys():
        raise Failed(f"{capture} has the PDU types {sorted(types)}, not {sorted(PDU_TYPES)}")
    header, data = count("nvme-tcp.hdgst.status"), count("nvme-tcp.ddgst.status")
    if any(digests[BAD_DIGEST] or not digests[GOOD_DIGEST] for digests in (header, data)):
        raise Failed(f"{capture} has wrong digests, or none: {header}, {data}")
    counts = ", ".join(f"{types[number]} {name}" for number, name in PDU_TYPES.items())
    return (f"{counts}; none is malformed; {header[GOOD_DIGEST]} header digests and"
            f" {data[GOOD_DIGEST]} data digests are right")


def nvme_blktests(stage: Stage) -> None:
    """the tests of blktests that apply to a remote target; $BLKTESTS is a copy of its sources"""
    config = next((nvme_parts.kernel(stage.kernel) / "boot").glob("config-*"))
    with boot(stage, BLKTEST_PROGRAMS, files=[
            (pathlib.Path(os.environ["BLKTESTS"]), "/copied/blktests"),
            (parts.HERE / "blktests-target", "/copied/blktests-target"),
            (config, f"/copied/boot/{config.name}")]) as host:
        volume = host.create(stage.volume, 350)
        address = volume.addresses[0]
        host.do("cp -a /copied/* /debian && prepare_chroot")
        host.do(f"export ASHLAR_HOST_NQN={HOST_NQN} ASHLAR_HOST_ID={HOST_ID}"
                f" ASHLAR_ADDRESS={address.host} ASHLAR_PORT={address.port}"
                f" ASHLAR_UUID={volume.uuid} ASHLAR_SUBSYSTEM={volume.subsystem}"
                " NVME_TARGET_CONTROL=/blktests-target NVMET_TRTYPES=tcp")
        numbers = os.environ.get("BLKTESTS_ONLY", BLKTESTS).split()
        passed = run_blktests(host, [n for n in numbers if n != XFS_BLKTEST], "64M")
        passed += run_blktests(host, [n for n in numbers if n == XFS_BLKTEST], "350M")
    stage.say(f"passed: {' '.join(sorted(passed))}")
    if failed := [number for number in numbers if number not in passed]:
        raise Failed(f"these tests of blktests did not pass (see guest.log): {' '.join(failed)}")


def run_blktests(host: Host, numbers: list[str], size: str) -> list[str]:
    """Returns those that have passed."""
    if not numbers:
        return []
    tests = " ".join(f"nvme/{number}" for number in numbers)
    check = f"cd /blktests && NVME_IMG_SIZE={size} ./check {tests}"
    printed = host.do(f"chroot /debian /usr/bin/bash -c '{check}' </dev/null 2>&1 | cat",
                      BLKTEST_LIMIT)
    return re.findall(r"^nvme/(\d+) .*\[passed\]$", printed, re.MULTILINE)


# Debian has no package of blktests, so this scenario exists only if its sources are given.
if "BLKTESTS" in os.environ:
    scenario(*CLUSTER, slow=True)(nvme_blktests)
