"""What the test programs share."""

import pathlib

OPS = pathlib.Path(__file__).resolve().parents[2]
TARGET = OPS / "target"
LAUNCHER = OPS / "bin" / "ashlar"
