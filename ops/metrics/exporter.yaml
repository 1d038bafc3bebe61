# Rules of Prometheus' JMX exporter for Ashlar's daemons. `--metrics HOST:PORT` uses them as they
# are; for the exporter as an agent: -javaagent:jmx_prometheus_javaagent.jar=HOST:PORT:exporter.yaml
#
# Each rule is cached: with many volumes a scrape would else spend its time on these patterns. What
# there is most of comes first, for each rule remembers what it did not match, too.
includeObjectNames: ["ashlar:*"]
# Each kind of message between two peers has three.
excludeObjectNames: ["ashlar:name=*message_metrics*,*"]
rules:

# ---- volumes: what clients of this server see, and what their coordinator knows ----
- pattern: '^ashlar<type=client, name="(.+)"><(read|write|flush|zero)>([\d.]+|\+Inf): '
  name: ashlar_volume_request_seconds_buckets
  help: Requests of clients that took at most le seconds, cumulative.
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
  help: Requests of clients that worked.
  labels: {volume: "$1", operation: "$2"}
  type: COUNTER
  cache: true
- pattern: '^ashlar<type=client, name="(.+)"><(read|write|flush|zero)>sum: '
  name: ashlar_volume_request_seconds_total
  help: Time that clients waited for their requests.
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
- pattern: '^ashlar<type=backup, name="(.+)"><>(\w+): '
  attrNameSnakeCase: true
  name: ashlar_backup_$2
  labels: {volume: "$1"}
  type: GAUGE
  cache: true

# ---- whatever there are many of: the type is the label ----
- pattern: '^ashlar<type=(\w+), name="(.+)"><(\w+)>([\d.]+|\+Inf): '
  name: ashlar_$1_$3_seconds_buckets
  labels: {"$1": "$2", le: "$4"}
  cache: true
- pattern: '^ashlar<type=(\w+), name="(.+)"><(\w+)>sum: '
  name: ashlar_$1_$3_seconds_total
  labels: {"$1": "$2"}
  type: COUNTER
  cache: true
- pattern: '^ashlar<type=(\w+), name="(.+)"><>(log_written_bytes|log_direct_bytes|cleaned_bytes|scrub_bad_blocks): '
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

# ---- what the process has once; the names of Ratis contain the peer's, which the target says ----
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
