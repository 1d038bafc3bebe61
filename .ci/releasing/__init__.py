"""The code of .ci/release."""
