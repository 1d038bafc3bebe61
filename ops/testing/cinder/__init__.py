"""The modules of ops/testing/run cinder. They share their cluster with ops/guest-test."""

import sys

from ..harness import OPS

sys.path[:0] = [str(OPS / "faulting"), str(OPS / "guesting")]
