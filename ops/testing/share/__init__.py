"""Tests the NFS server of a shared volume with single requests."""
