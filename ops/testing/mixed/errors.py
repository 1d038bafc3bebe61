"""Failures of Ashlar. The harness's Failed is one of the test itself, and has exit code 2."""


class Violation(Exception):
    """Ashlar violated a guarantee. Ends the run with exit code 1."""


class Unavailable(Exception):
    """A connection, request or command failed, as it may during a fault."""
