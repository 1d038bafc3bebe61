# Rules of Prometheus' JMX exporter for Ashlar's daemons. `--metrics HOST:PORT` uses them directly.
# To run the exporter as an agent: -javaagent:jmx_prometheus_javaagent.jar=HOST:PORT:exporter.yaml
#
# Every rule is cached, because with many volumes pattern matching would dominate a scrape. Rules for
# the most numerous attributes come first, because each rule also caches its non-matches.
includeObjectNames: ["ashlar:*"]
# Ratis registers three MBeans for each message type between two peers.
excludeObjectNames: ["ashlar:name=*message_metrics*,*"]
rules:

# ---- volumes: client I/O at this server, and the coordinator's state ----
- pattern: '^ashlar<type=client, name="(.+)"><(read|write|flush|zero)>([\d.]+|\+Inf): '
  name: ashlar_volume_request_seconds_buckets
  help: Client requests that took at most le seconds (cumulative).
  labels: {volume: "$1", operation: "$2", le: "$3"}
  cache: true
- pattern: '^ashlar<type=volume, name="(.+)"><>(\w+): '
  attrNameSnakeCase: true
  name: ashlar_volume_$2
  labels: {volume: "$1"}
  type: GAUGE
  cache: true
- pattern: '^ashlar<type=client, name="(.+)"><(read|write|flush|zero)>count: '
  name: ashlar_volume_requests_total
  help: Client requests that succeeded.
  labels: {volume: "$1", operation: "$2"}
  type: COUNTER
  cache: true
- pattern: '^ashlar<type=client, name="(.+)"><(read|write|flush|zero)>sum: '
  name: ashlar_volume_request_seconds_total
  help: Total latency of client requests.
  labels: {volume: "$1", operation: "$2"}
  type: COUNTER
  cache: true
- pattern: '^ashlar<type=client, name="(.+)"><>(read|write)Bytes: '
  name: ashlar_volume_bytes_total
  help: Bytes that clients read and wrote.
  labels: {volume: "$1", operation: "$2"}
  type: COUNTER
  cache: true
- pattern: '^ashlar<type=client, name="(.+)"><>failures: '
  name: ashlar_volume_request_failures_total
  help: Requests that failed; the client got an error.
  labels: {volume: "$1"}
  type: COUNTER
  cache: true
- pattern: '^ashlar<type=client, name="(.+)"><>connections: '
  name: ashlar_volume_connections
  help: Connections that have the volume open at this server.
  labels: {volume: "$1"}
  type: GAUGE
  cache: true

# ---- the cluster, as the leader of the metadata group sees it ----
- pattern: '^ashlar<type=cluster, name="cluster"><>(\w+): '
  attrNameSnakeCase: true
  name: ashlar_cluster_$1
  type: GAUGE
  cache: true
- pattern: '^ashlar<type=problem, name="(.+)"><>count: '
  name: ashlar_cluster_problems
  help: Problems that the leader lists, by kind.
  labels: {kind: "$1"}
  type: GAUGE
  cache: true
- pattern: '^ashlar<type=space, name="(.+)"><>(\w+): '
  attrNameSnakeCase: true
  name: ashlar_space_$2
  labels: {volume: "$1"}
  type: GAUGE
  cache: true
- pattern: '^ashlar<type=drill, name="(.+)"><>(\w+): '
  attrNameSnakeCase: true
  name: ashlar_drill_$2
  labels: {volume: "$1"}
  type: GAUGE
  cache: true
- pattern: '^ashlar<type=backup, name="(.+)"><>(\w+): '
  attrNameSnakeCase: true
  name: ashlar_backup_$2
  labels: {volume: "$1"}
  type: GAUGE
  cache: true

# ---- objects with many instances: the MBean type becomes the label name ----
- pattern: '^ashlar<type=(\w+), name="(.+)"><(\w+)>([\d.]+|\+Inf): '
  name: ashlar_$1_$3_seconds_buckets
  labels: {"$1": "$2", le: "$4"}
  cache: true
- pattern: '^ashlar<type=(\w+), name="(.+)"><(\w+)>sum: '
  name: ashlar_$1_$3_seconds_total
  labels: {"$1": "$2"}
  type: COUNTER
  cache: true
- pattern: '^ashlar<type=(\w+), name="(.+)"><>(log_written_bytes|log_direct_bytes|cleaned_bytes|defragmented_bytes|map_cache_misses|scrub_bad_blocks): '
  attrNameSnakeCase: true
  name: ashlar_$1_$3_total
  labels: {"$1": "$2"}
  type: COUNTER
  cache: true
- pattern: '^ashlar<type=(\w+), name="(.+)"><>(\w+): '
  attrNameSnakeCase: true
  name: ashlar_$1_$3
  labels: {"$1": "$2"}
  type: GAUGE
  cache: true

# ---- per-process metrics; the peer id in Ratis' names is dropped, as the target identifies it ----
- pattern: '^ashlar<name=raft\.(\w+)\.[^,@]+@group-\w+\.([^,]+), type=(?:meters|timers|counters)><>Count: '
  name: ashlar_raft_$1_$2
  cache: true
- pattern: '^ashlar<name=raft\.(\w+)\.[^,@]+@group-\w+\.([^,]+), type=gauges><>Value: '
  name: ashlar_raft_$1_$2
  cache: true
- pattern: '^ashlar<name=([\w.-]+), type=(?:meters|timers)><>Count: '
  name: ashlar_$1_total
  type: COUNTER
  cache: true
- pattern: '^ashlar<name=([\w.-]+), type=counters><>Count: '
  name: ashlar_$1
  cache: true
