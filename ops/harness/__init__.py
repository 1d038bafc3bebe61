"""The modules that several test scripts in ops share."""
