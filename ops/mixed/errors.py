"""The three ways in which something fails."""


class Violation(Exception):
    """The product broke a promise. Ends the run with exit code 1."""


class Unavailable(Exception):
    """A connection, request or command failed, as it may during a fault."""


class SetupError(Exception):
    """The checker could not do its own part. Ends the run with exit code 2."""
