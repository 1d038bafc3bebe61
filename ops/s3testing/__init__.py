"""The parts of ops/s3-test."""
