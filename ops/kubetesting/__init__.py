"""The modules of ops/kubernetes-test."""
