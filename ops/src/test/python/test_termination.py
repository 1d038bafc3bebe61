#!/usr/bin/python3
"""Checks that ops/faults and ops/guest-test stop their cluster whenever SIGTERM arrives."""

import pathlib
import signal
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "faulting"))

import cluster  # noqa: E402

# Stands in for ops/local-cluster. It signals its caller, and records the commands that it finishes.
LOCAL_CLUSTER = """#!/bin/sh
here=$(dirname "$0")
if [ "$1" = env ]; then echo '{"pids": {}, "network": null}'; exit; fi
if grep -qw "$1" "$here/signalled"; then kill -TERM $PPID; fi
/usr/bin/python3 -c ''
echo "$1" >>"$here/finished"
"""


class TerminationTest(unittest.TestCase):
    def finished(self, signalled: str) -> list[str]:
        with tempfile.TemporaryDirectory() as scratch:
            cluster.OPS = ops = pathlib.Path(scratch)
            (ops / "local-cluster").write_text(LOCAL_CLUSTER)
            (ops / "local-cluster").chmod(0o700)
            (ops / "signalled").write_text(signalled)
            (ops / "finished").touch()
            self.addCleanup(signal.signal, signal.SIGTERM, signal.SIG_DFL)
            cluster.exit_at_sigterm("test")
            with self.assertRaises(SystemExit):
                running = cluster.Cluster(ops / "cluster")
                try:
                    running.restart("server-1")
                finally:
                    running.close()
            return (ops / "finished").read_text().split()

    def test_during_the_start(self) -> None:
        self.assertEqual(["start", "stop"], self.finished("start"))

    def test_during_the_stop(self) -> None:
        self.assertEqual(["start", "restart", "stop"], self.finished("stop"))

    def test_during_a_restart_and_again_during_the_stop(self) -> None:
        self.assertEqual(["start", "restart", "stop"], self.finished("restart stop"))


if __name__ == "__main__":
    unittest.main()
