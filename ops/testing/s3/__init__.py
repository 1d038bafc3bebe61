"""The modules of ops/testing/run s3."""
