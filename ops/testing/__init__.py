"""Test programs that run real processes. None of this is part of the product."""
