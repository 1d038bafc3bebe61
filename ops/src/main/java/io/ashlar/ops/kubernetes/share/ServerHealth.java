package io.ashlar.ops.kubernetes.share;

import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.kubernetes.client.Api;
import io.ashlar.ops.kubernetes.client.Events;
import io.ashlar.ops.kubernetes.client.Kind;
import io.ashlar.ops.kubernetes.client.Metadata;
import io.ashlar.ops.kubernetes.client.PersistentVolumes;
import io.ashlar.ops.kubernetes.client.Ref;
import io.ashlar.ops.kubernetes.nfs.Share;
import io.ashlar.ops.kubernetes.node.Heartbeats;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Finds the NFS servers that are not ready, and says why. Not thread-safe. */
final class ServerHealth {

    /** A server normally starts or moves within this time. */
    private static final Duration START_TIME = Duration.ofMinutes(1);

    private record Outage(Instant since, Optional<String> warning) {}

    private final MetadataClient metadata;
    private final ShareStore store;
    private final Api api;
    private final InstantSource clock;
    private final Map<String, Outage> outages = new HashMap<>();

    ServerHealth(MetadataClient metadata, ShareStore store, InstantSource clock) {
        this.metadata = metadata;
        this.store = store;
        this.api = store.api();
        this.clock = clock;
    }

    /** Repeats the last warning of a server that is not ready on the user's claim. */
    void check(Share share) {
        String volume = share.volume();
        Optional<ObjectNode> pod = api.get(store.ref(Kind.POD, volume));
        if (share.clients().isEmpty() || pod.filter(this::isServing).isPresent()) {
            outages.remove(volume);
            return;
        }
        Outage before = outages.get(volume);
        Optional<String> warning = pod.flatMap(this::lastWarning);
        outages.put(
                volume, new Outage(before == null ? startOfOutage(pod) : before.since(), warning));
        warning.ifPresent(text -> warnClaim(volume, text));
    }

    /** Forgets all volumes but these, and returns the problems of their servers. */
    List<Problem> retain(Collection<String> shared) {
        outages.keySet().retainAll(shared);
        Instant late = clock.instant().minus(START_TIME);
        return outages.entrySet().stream()
                .filter(each -> !each.getValue().since().isAfter(late))
                .map(each -> problem(each.getKey(), each.getValue()))
                .toList();
    }

    private Problem problem(String volume, Outage outage) {
        Ref pod = store.ref(Kind.POD, volume);
        return ProblemKind.SHARE_DOWN.of(
                volume,
                "the NFS server of volume '%s' is not ready, so its clients wait: check the pod %s%s"
                        .formatted(
                                volume,
                                pod,
                                outage.warning()
                                        .map(text -> ", whose last warning is: " + text)
                                        .orElse("")));
    }

    /**
     * Without its kubelet, a pod is not ready, and its containers keep their status. It goes on
     * serving unless its node is dead.
     */
    private boolean isServing(JsonNode pod) {
        return readiness(pod).path("status").asString("").equals("True")
                || (pod.at("/status/containerStatuses/0/ready").asBoolean(false)
                        && !Heartbeats.isSilent(
                                metadata, pod.at("/spec/nodeName").asString(""), List.of()));
    }

    private static JsonNode readiness(JsonNode pod) {
        return pod.at("/status/conditions")
                .valueStream()
                .filter(condition -> condition.path("type").asString("").equals("Ready"))
                .findFirst()
                .orElse(Json.MAPPER.missingNode());
    }

    /** An outage may have begun before this process started. */
    private Instant startOfOutage(Optional<ObjectNode> pod) {
        return pod.map(found ->
                        readiness(found)
                                .path("lastTransitionTime")
                                .asString(found.at("/metadata/creationTimestamp").asString("")))
                .filter(time -> !time.isEmpty())
                .map(Instant::parse)
                .orElseGet(clock::instant);
    }

    private Optional<String> lastWarning(JsonNode pod) {
        return api.list(
                        Kind.EVENT,
                        store.namespace(),
                        Api.withField("type=Warning,involvedObject.uid=" + Metadata.uid(pod)))
                .filter(event -> !isNormalAtStart(event, pod))
                .max(Comparator.comparing(event -> event.path("lastTimestamp").asString("")))
                .map(event -> event.path("message").asString(""));
    }

    private static boolean isNormalAtStart(JsonNode event, JsonNode pod) {
        String reason = event.path("reason").asString("");
        return reason.equals("Unhealthy")
                || (reason.equals("FailedScheduling") && pod.path("spec").has("nodeName"));
    }

    private void warnClaim(String volume, String warning) {
        PersistentVolumes.find(api, volume)
                .map(original -> original.at("/spec/claimRef"))
                .filter(JsonNode::isObject)
                .ifPresent(claim ->
                        Events.warnOnce(
                                api,
                                Kind.CLAIM.named(
                                        claim.path("namespace").asString(""),
                                        claim.path("name").asString("")),
                                claim.path("uid").asString(""),
                                "NfsServerNotReady",
                                "the NFS server %s is not ready: %s"
                                        .formatted(store.ref(Kind.POD, volume), warning)));
    }
}
