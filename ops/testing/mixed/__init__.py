"""The mixed fault scenario: `ops/faults mixed`. ops/docs/internals/fault-tests.md describes it.

The model, without I/O:   content, image, volume, capture, deck
The system under test:    disk, device_log, network, cluster, commands, connection, csi, api,
                          kubernetes_api
The workload and faults:  client, operations, csi_operations, api_operations, rewrites, locations,
                          faults, damage, space, placement, rollbacks, failover, composites (steps)
The test harness:         main, scenario, load, task, checks, world, threads, journal, errors
"""
