"""The modules of ops/testing/run kubernetes."""
