"""The three kinds of failure."""


class Violation(Exception):
    """Ashlar violated a guarantee. Ends the run with exit code 1."""


class Unavailable(Exception):
    """A connection, request or command failed, as it may during a fault."""


class SetupError(Exception):
    """The test harness itself failed. Ends the run with exit code 2."""
