"""The Cinder volume driver for Ashlar. Only the module driver imports Cinder."""

__version__ = "0.4.0"
