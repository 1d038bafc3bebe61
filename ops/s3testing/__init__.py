"""The modules of ops/s3-test."""
