"""The mixed fault scenario: `ops/faults mixed`. ops/docs/internals/testing.md describes it.

The model, without I/O:   content, image, volume, capture, deck
The system under test:    disk, cluster, commands, connection, csi
What runs against it:     client, operations (features), faults, rollbacks, composites (steps)
What runs those:          main, scenario, load, task, checks, world, threads, journal, errors
"""
