"""Runs the volume tests of Tempest and its Cinder plugin, and ours, if they match a pattern."""

import functools
import re
import sys
import unittest

import testtools

SITE = "/usr/lib/python3/dist-packages"
# Tempest does not declare that these tests need Glance.
NEED_GLANCE = ("VolumesExtendTest.test_volume_extend",)

loader = unittest.TestLoader()
found = [loader.discover("/test", "check_*.py", "/test")]
found += [loader.discover(f"{SITE}/{package}/api/volume", top_level_dir=SITE)
          for package in ("tempest", "cinder_tempest_plugin")]
chosen = [test for test in testtools.iterate_tests(found) if re.search(sys.argv[1], test.id())]
for test in chosen:
    # Only the tests that boot a server need this network, but their whole class would be skipped.
    type(test).create_default_network = False
    if test.id().partition("[")[0].endswith(NEED_GLANCE):
        test.setUp = functools.partial(test.skipTest, "it creates its volume from an image")
with open("/out/results.txt", "w", encoding="utf-8", buffering=1) as report:
    result = unittest.TextTestRunner(report, descriptions=False, verbosity=2).run(
        unittest.TestSuite(chosen))
with open("/out/results.txt", encoding="utf-8") as report:
    passed = sum(line.endswith(" ok\n") for line in report)
print(f"{passed} of {len(chosen)} tests passed; {len(result.skipped)} tests or classes were skipped"
      f" and {len(result.failures + result.errors)} failed")
sys.exit(0 if passed and result.wasSuccessful() and not loader.errors else 1)
