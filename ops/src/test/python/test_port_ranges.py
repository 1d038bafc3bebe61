#!/usr/bin/python3
"""Checks how ops/local-cluster picks a port range when other clusters have reserved them all."""

import json
import os
import pathlib
import runpy
import tempfile
import unittest

SCRIPT = pathlib.Path(__file__).resolve().parents[3] / "local-cluster"


class PortRangesTest(unittest.TestCase):
    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.root = pathlib.Path(scratch.name)
        self.script = runpy.run_path(str(SCRIPT))["claim_ports"].__globals__
        self.script.update(CLAIMS=self.root / "claims", port_in_use=lambda base, servers: None,
                           HIGHEST=self.script["LOWEST"] + 3 * self.script["SPAN"])

    def add(self, name: str, state: str) -> int:
        """Reserves a range for a cluster that is 'running', 'stopped' or still 'starting'."""
        directory = self.root / name
        directory.mkdir()
        (directory / ".lock").touch()
        base = self.script["claim_ports"](directory, None, 3)
        started = self.script["start_time"](os.getpid()) - (state == "stopped")
        processes = {"server-1": {"pid": os.getpid(), "started": started}}
        (directory / "cluster.json").write_text(json.dumps({
            "servers": 3, "basePort": base, "deviceBytes": 1,
            "processes": {} if state == "starting" else processes}))
        return base

    def test_a_stopped_cluster_keeps_its_range_while_another_is_free(self) -> None:
        self.assertNotEqual(self.add("a", "stopped"), self.add("b", "stopped"))

    def test_the_oldest_stopped_cluster_shares_its_range_once(self) -> None:
        stopped = [self.add("a", "stopped"), self.add("b", "stopped")]
        self.assertEqual(stopped, [self.add("c", "running"), self.add("d", "running")])

    def test_running_and_starting_clusters_never_share(self) -> None:
        self.add("a", "running")
        self.add("b", "starting")
        with self.assertRaisesRegex(self.script["Refused"], "all port ranges"):
            self.add("c", "running")


if __name__ == "__main__":
    unittest.main()
