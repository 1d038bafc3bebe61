#!/usr/bin/python3
"""Checks the rotation of .ci/release, on a copy whose parts are shell commands."""

import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

CI = pathlib.Path(__file__).resolve().parents[4] / ".ci"
sys.path.insert(0, str(CI))
from releasing import parts  # noqa: E402
from releasing.rotation import Result, Rotation  # noqa: E402

SUITE = parts.parse((CI / "parts").read_text())


class ScriptTest(unittest.TestCase):
    def setUp(self) -> None:
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(CI, self.root / ".ci")
        self.rotation = self.root / ".ci/rotation"
        self.rotation.write_text("")
        (self.root / ".ci/parts").write_text("a: any\n  one test ! -e bug; true\n  more*5 true\n")
        subprocess.run("git init -q && .ci/release --next", shell=True, cwd=self.root, check=True)
        self.commit()

    def commit(self) -> None:
        subprocess.run("git add .ci/rotation && git -c user.name=test -c user.email=test@localhost"
                       " -c commit.gpgsign=false commit -qm test",
                       shell=True, cwd=self.root, check=True)

    def release(self, code: int, *arguments: str, log: str = "") -> str:
        done = subprocess.run([self.root / ".ci/release", "--prepared", *arguments], input=log,
                              capture_output=True, text=True)
        self.assertEqual(code, done.returncode, done)
        shutil.rmtree(self.root / "ops", ignore_errors=True)  # CI keeps only its output
        return done.stdout

    def due(self) -> dict[str, int]:
        return Rotation.parse(self.rotation.read_text()).due

    def test_a_planted_bug_fails_every_run_until_it_is_fixed(self) -> None:
        seed = self.due()["a/one"]
        (self.root / "bug").touch()
        self.release(0, "--next", "-", log=self.release(1, "--due"))
        self.assertEqual(["a/one", "a/more-3", "a/more-4"], list(self.due()))
        self.assertRegex(self.release(1, "--due", "--within=0"), rf"FAILED a/one .* seed {seed},")
        (self.root / "bug").unlink()
        self.release(0, "--due")

    def test_parts_without_time_stay_due(self) -> None:
        before = self.due()
        log = self.release(0, "--due", "--within=0")
        self.assertEqual(list(before), re.findall(r"still due: (\S+)", log))
        self.release(0, "--next", "-", log=log)
        self.assertLessEqual(before.items(), self.due().items())

    def test_a_short_part_runs_in_place_of_those_without_time(self) -> None:
        self.release(0, "--next", "-", log=str(Result(True, "a/more-5", 10, "0Z", 1, "c", "f")))
        self.assertNotIn("a/more-5", self.due())
        for arguments, ran in (["--within=100"], ["a/more-5"]), ([], list(self.due())):
            log = self.release(0, "--due", *arguments)
            self.assertEqual(ran, re.findall(r"^passed (\S+)", log, re.M))

    def test_a_passed_commit_advances_only_by_the_part_that_must_have_run(self) -> None:
        failure = Result(False, "a/one", 1, "0Z", 1, "c", "f")
        self.release(0, "--next", "-", log=str(failure))
        self.commit()
        for _ in range(2):
            self.release(0, "--next", "--passed=HEAD")
            self.assertEqual(["a/more-1", "a/more-2", "a/more-3"], list(self.due()))
        self.release(2, "--next", "--passed=unknown")

    def test_a_part_that_was_slow_once_runs_again(self) -> None:
        self.release(0, "--next", "-", log=str(Result(True, "a/one", 2000, "0Z", 1, "c", "f")))
        self.assertIn("passed a/one", self.release(0, "a/one", "--within=780"))


class RotationTest(unittest.TestCase):
    def setUp(self) -> None:
        self.rotation, self.time = Rotation({}, {}), 0

    def finish(self, part: str, passed: bool = True, seed: int = 1, seconds: int = 300) -> None:
        self.time += 1
        self.rotation.record([Result(passed, part, seconds, f"{self.time:06}Z", seed, "c", "old")])

    def choose(self, formats: str = "old", changed: str = "") -> list[str]:
        self.rotation.choose(SUITE, formats, lambda: 1, lambda _, paths: changed in paths)
        self.rotation = Rotation.parse(str(self.rotation))
        return list(self.rotation.due)

    def test_every_part_runs_even_if_it_exceeds_the_budget(self) -> None:
        for _ in SUITE:
            due = self.choose()
            self.assertTrue(len(due) <= 3 and any(part.startswith("mixed/") for part in due), due)
            for part in due:
                self.finish(part, seconds=1000)
        self.assertEqual({part.name for part in SUITE}, set(self.rotation.latest))

    def test_only_the_failed_seed_clears_a_failure(self) -> None:
        self.finish("image/build", passed=False, seed=7)
        self.finish("image/build", seed=8)
        self.choose()
        self.assertEqual(7, self.rotation.due["image/build"])
        self.finish("image/build", seed=7)
        self.assertNotIn("image/build", self.choose())

    def test_a_new_format_makes_the_upgrade_parts_due_first(self) -> None:
        for part in SUITE:
            self.finish(part.name)
        self.assertEqual(SUITE[0].name, self.choose(changed=SUITE[0].paths[0])[0])
        self.assertFalse(self.rotation.is_outdated(SUITE, "old"))
        self.assertTrue(self.rotation.is_outdated(SUITE, "new"))
        self.assertRegex(self.choose("new")[0], "^upgrade-tests/")
        self.assertFalse(self.rotation.is_outdated(SUITE, "new"))

    def test_a_platform_is_due_only_after_its_directory_has_changed(self) -> None:
        self.finish("cinder/tempest")
        for part in SUITE:
            if part.stage != "cinder":
                self.finish(part.name)
        self.assertNotIn("cinder/tempest", self.choose(changed="ops/proxmox"))
        self.assertEqual("cinder/tempest", self.choose(changed="ops/cinder")[0])

    def test_a_smoke_test_does_not_wait_for_its_turn(self) -> None:
        for part in [*(part.name for part in SUITE), "kubernetes-tests/smoke"]:
            self.finish(part)
        self.assertEqual("kubernetes-tests/smoke", self.choose(changed="ops/image")[0])

    def test_each_path_of_a_stage_exists(self) -> None:
        for path in {path for part in SUITE for path in part.paths}:
            self.assertTrue(subprocess.check_output(["git", "ls-files", path], cwd=CI.parent), path)

    def test_a_test_without_a_part_is_found(self) -> None:
        tests = {"tests": ["SoakIT", "NewIT"], "guests": ["nvme", "resync"]}
        self.assertEqual(["NewIT", "resync"], parts.unassigned(SUITE, tests))


if __name__ == "__main__":
    unittest.main()
