{{- /* The checks that values.schema.json cannot express. This file renders nothing. */}}
{{- $values := .Values }}
{{- $servers := include "ashlar.servers" . | fromJsonArray }}

{{- if eq $values.mode "driver" }}
  {{- if or $values.metadata.nodes $servers }}
    {{- fail "metadata.nodes and server.nodes need mode=cluster, but mode is driver" }}
  {{- end }}
  {{- if not $values.metadata.addresses }}
    {{- fail "metadata.addresses is empty: name the metadata peers of your Ashlar cluster as HOST:PORT, or set mode=cluster to run Ashlar inside Kubernetes" }}
  {{- end }}
  {{- if $values.networkPolicy.enabled }}
    {{- fail "networkPolicy.enabled needs mode=cluster, but mode is driver" }}
  {{- end }}
  {{- if lookup "apps/v1" "StatefulSet" .Release.Namespace "ashlar-server" }}
    {{- fail "mode is driver, but this release runs Ashlar's servers, and the upgrade would stop them. Set mode=cluster" }}
  {{- end }}
{{- else }}
  {{- if $values.metadata.addresses }}
    {{- fail "metadata.addresses needs mode=driver, but mode is cluster" }}
  {{- end }}
  {{- if not (has (len $values.metadata.nodes) (list 1 3 5)) }}
    {{- fail (printf "metadata.nodes has %d entries: name 3 or 5 nodes, or 1 for a trial" (len $values.metadata.nodes)) }}
  {{- end }}
  {{- if not $servers }}
    {{- fail "server.nodes is empty: name the node of each server" }}
  {{- end }}
{{- end }}

{{- range $i, $server := $servers }}
  {{- if not (regexMatch "^[a-z][a-z0-9-]{0,62}$" $server.name) }}
    {{- fail (printf "server.nodes[%d] needs a 'name' that starts with a letter, because '%s' is not a valid server name" $i $server.name) }}
  {{- end }}
  {{- range $j, $earlier := slice $servers 0 $i }}
    {{- if eq $server.name $earlier.name }}
      {{- fail (printf "server.nodes[%d] and server.nodes[%d] are both named '%s': give each its own 'name'" $j $i $server.name) }}
    {{- end }}
    {{- if and $values.server.hostNetwork (eq $server.node $earlier.node) }}
      {{- fail (printf "server.hostNetwork allows one server per node, but server.nodes names '%s' twice" $server.node) }}
    {{- end }}
    {{- if and (eq $server.node $earlier.node) (eq $server.path $earlier.path) }}
      {{- fail (printf "server.nodes[%d] and server.nodes[%d] both use %s on node '%s'" $j $i $server.path $server.node) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* A node may be gone at an upgrade. 'lookup' finds nothing in 'helm template'. */}}
{{- if and .Release.IsInstall $servers }}
  {{- $hostnames := list }}
  {{- range (lookup "v1" "Node" "" "").items }}
    {{- $hostnames = append $hostnames (dig "metadata" "labels" "kubernetes.io/hostname" "" .) }}
  {{- end }}
  {{- range $component, $daemons := dict "metadata" (include "ashlar.peers" . | fromJsonArray) "server" $servers }}
    {{- range $i, $daemon := $daemons }}
      {{- if and $hostnames (not (has $daemon.node $hostnames)) }}
        {{- fail (printf "%s.nodes[%d] is '%s', but no node has that label kubernetes.io/hostname" $component $i $daemon.node) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}

{{- if $values.storageClass.create }}
  {{- $parameters := $values.storageClass.parameters }}
  {{- $mirrors := int ($parameters.mirrors | default 3) }}
  {{- if and $servers (gt $mirrors (len $servers)) }}
    {{- fail (printf "storageClass.parameters.mirrors is %d, but each mirror needs its own server, and server.nodes has %d" $mirrors (len $servers)) }}
  {{- end }}
  {{- range list "minInSync" "minCopies" }}
    {{- if gt (int (get $parameters .)) $mirrors }}
      {{- fail (printf "storageClass.parameters.%s is %v, but a volume has only %d mirrors" . (get $parameters .) $mirrors) }}
    {{- end }}
  {{- end }}
  {{- if and (eq (toString $parameters.encrypted) "true") (not $values.masterKey.secretName) }}
    {{- fail "storageClass.parameters.encrypted needs masterKey.secretName" }}
  {{- end }}
{{- end }}

{{- if $values.networkPolicy.enabled }}
  {{- if not $values.networkPolicy.nodeCIDRs }}
    {{- fail "networkPolicy.nodeCIDRs is empty, so the node plugins could not reach the servers" }}
  {{- end }}
  {{- if $values.server.hostNetwork }}
    {{- fail "networkPolicy.enabled does not protect servers with server.hostNetwork: use the nodes' firewall" }}
  {{- end }}
{{- end }}

{{- if and $values.tls.nodeSecretName (not (include "ashlar.tlsSecret" .)) }}
  {{- fail "tls.nodeSecretName needs tls.secretName" }}
{{- end }}
{{- if and $values.tls.sealingKeySecretName (not (include "ashlar.tlsSecret" .)) }}
  {{- fail "tls.sealingKeySecretName needs tls.secretName" }}
{{- end }}
{{- if has $values.node.nvmeAuth (list "dhchap" "tls") }}
  {{- if not (and (eq $values.node.attach "nvme") (include "ashlar.sealingSecret" .)) }}
    {{- fail "node.nvmeAuth needs node.attach=nvme and tls.sealingKeySecretName" }}
  {{- end }}
{{- end }}

{{- if ($values.api).enabled }}
  {{- if not $values.api.secretName }}
    {{- fail "api.enabled needs api.secretName, a Secret with the API's tls.crt and tls.key" }}
  {{- end }}
  {{- /* Refuses this release's default and the earlier one. A chosen limit, such as 512Mi, only gets a warning. */}}
  {{- $limit := toString (($values.api.resources).limits).memory }}
  {{- if and $values.api.backupStores (has $limit (list "256Mi" "520Mi")) }}
    {{- fail (printf "the jobs of api.backupStores do not fit into %s: set api.resources.limits.memory=1536Mi" $limit) }}
  {{- end }}
{{- end }}

{{- if $values.snapshotMetadata.enabled }}
  {{- range list "secretName" "caCert" }}
    {{- if not (get $values.snapshotMetadata .) }}
      {{- fail (printf "snapshotMetadata.enabled needs snapshotMetadata.%s" .) }}
    {{- end }}
  {{- end }}
  {{- if not (.Capabilities.APIVersions.Has "cbt.storage.k8s.io/v1beta1/SnapshotMetadataService") }}
    {{- fail "snapshotMetadata.enabled needs the CRD SnapshotMetadataService (cbt.storage.k8s.io/v1beta1), which this cluster lacks" }}
  {{- end }}
{{- end }}
