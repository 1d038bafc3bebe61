"""Runs in a guest: calls a method of os-brick's NVMe connector for each line of JSON."""

import json
import sys

from os_brick import privileged
from os_brick.initiator import connector
from oslo_concurrency import lockutils

lockutils.set_defaults("/run")
privileged.default.set_client_mode(False)  # this process is root already
nvme = connector.InitiatorConnector.factory("nvmeof", None, use_multipath=True)
for line in sys.stdin:
    method, *arguments = json.loads(line)
    print(json.dumps(getattr(nvme, method)(*arguments)), flush=True)
