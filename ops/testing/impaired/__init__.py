"""Tests clusters in which one machine works badly. See ops/docs/internals/fault-tests.md."""
