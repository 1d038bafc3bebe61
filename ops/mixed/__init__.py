"""The mixed fault scenario: `ops/faults mixed`. ops/docs/internals/testing.md describes it.

The model, without I/O:   content, image, volume, capture, deck
The system under test:    disk, cluster, commands, connection, csi, api
The workload and faults:  client, operations, csi_operations, api_operations,
                          faults, rollbacks, composites (steps)
The test harness:         main, scenario, load, task, checks, world, threads, journal, errors
"""
