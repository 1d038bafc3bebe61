package io.ashlar.ops.kubernetes.share;

import io.ashlar.common.crypt.Sha256;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Polling;
import io.ashlar.ops.kubernetes.client.Api;
import io.ashlar.ops.kubernetes.client.Kind;
import io.ashlar.ops.kubernetes.client.LostNode;
import io.ashlar.ops.kubernetes.client.Metadata;
import io.ashlar.ops.kubernetes.client.Ref;
import io.ashlar.ops.kubernetes.nfs.NfsServer;
import io.ashlar.ops.kubernetes.nfs.Share;
import io.ashlar.ops.kubernetes.service.Identity;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Stores each {@link Share} in a ConfigMap, and waits for its server to apply a change. Several
 * processes may use it at once.
 *
 * @param enforcedVersion asks the server at an IP address; see {@link NfsServer#enforcedVersion}
 * @param timeout how long to wait for a server, while one of the attacher's few workers is blocked
 */
public record ShareStore(
        Api api, String namespace, ToLongFunction<String> enforcedVersion, Duration timeout) {

    /** The label of all objects of a share, whose value is their name. */
    static final String LABEL = Identity.DRIVER + "/share";

    private static final String SYNC_ANNOTATION = Identity.DRIVER + "/sync";
    private static final Pattern OF_CLAIM = Pattern.compile("pvc-[0-9a-f-]{35}[0-9a-f]");
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    /** A share, and the ConfigMap from which it was read. */
    record Stored(Share share, ObjectNode configMap) {
        static Stored of(ObjectNode configMap) {
            return new Stored(
                    Share.parse(configMap.path("data").path(Share.FILE).asString("")), configMap);
        }
    }

    public ShareStore(Api api, String namespace) {
        this(api, namespace, NfsServer::enforcedVersion, Duration.ofSeconds(4));
    }

    /** The name of a share's objects. That of a StatefulSet has at most 52 characters. */
    static String name(String volume) {
        return "share-"
                + (OF_CLAIM.matcher(volume).matches()
                        ? volume
                        : Sha256.ofText(volume).substring(0, 32));
    }

    Ref ref(Kind kind, String volume) {
        return kind.named(
                kind == Kind.PERSISTENT_VOLUME ? "" : namespace,
                name(volume) + (kind == Kind.POD ? "-0" : ""));
    }

    /** Returns one of a share's objects, with only its name and labels. */
    ObjectNode newObject(Kind kind, String volume) {
        ObjectNode object = ref(kind, volume).newObject();
        Metadata.labels(object)
                .put(LABEL, name(volume))
                .put("velero.io/exclude-from-backup", "true");
        return object;
    }

    Optional<Stored> read(String volume) {
        return api.get(ref(Kind.CONFIG_MAP, volume)).map(Stored::of);
    }

    /** Returns the share of a volume, if it has one now. */
    public Optional<Share> find(String volume) {
        return read(volume).map(Stored::share);
    }

    List<ObjectNode> configMaps() {
        return api.list(Kind.CONFIG_MAP, namespace, Api.withLabel(LABEL)).toList();
    }

    Stored create(Share share) {
        ObjectNode configMap = newObject(Kind.CONFIG_MAP, share.volume());
        configMap.putObject("data").put(Share.FILE, share.text());
        return Stored.of(api.create(Kind.CONFIG_MAP, configMap));
    }

    /** Fails with {@code CONFLICT} if the share has changed since it was read. */
    Stored replace(Stored old, Share next) {
        if (next.equals(old.share())) {
            return old;
        }
        ObjectNode configMap = old.configMap().deepCopy();
        configMap.putObject("data").put(Share.FILE, next.text());
        return Stored.of(api.update(Kind.CONFIG_MAP, configMap));
    }

    /**
     * Makes the kubelet refresh the server's file and check the size of its volume now, at most
     * once a second. It does that whenever a pod changes, and otherwise only once a minute.
     */
    void sync(String volume) {
        String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        api.get(ref(Kind.POD, volume))
                .filter(pod -> !Metadata.annotation(pod, SYNC_ANNOTATION).equals(now))
                .ifPresent(pod -> {
                    Metadata.annotations(pod).put(SYNC_ANNOTATION, now);
                    // Callers repeat it after a conflict.
                    StorageException.ignoring(ErrorCode.CONFLICT, () -> api.update(Kind.POD, pod));
                });
    }

    /**
     * Removes the clients that match, and returns when no server admits them.
     *
     * @return false if the volume is not shared now
     */
    public boolean revoke(String volume, BiPredicate<String, Share.Client> revoked) {
        Optional<Share> share =
                read(volume).map(old -> replace(old, without(old.share(), revoked)).share());
        Polling polling = Polling.quick();
        while (share.isPresent() && !isEnforced(share.get())) {
            sync(volume);
            if (!polling.pauseWithin(timeout)) {
                throw new StorageException(
                        ErrorCode.UNAVAILABLE,
                        "the NFS server of volume '%s' has not confirmed its new list of clients: check the pod %s"
                                .formatted(volume, ref(Kind.POD, volume)));
            }
        }
        return share.isPresent();
    }

    private Share without(Share share, BiPredicate<String, Share.Client> revoked) {
        Share next = share.without(revoked);
        Stream<String> lost =
                share.clients().keySet().stream()
                        .filter(node -> !next.clients().containsKey(node) && isLost(node));
        return next.withLostNodes(Stream.concat(share.lostNodes().stream(), lost).toList());
    }

    /** Whether a failover has moved a node's pods, and the node has not yet cleaned up. */
    boolean isLost(String node) {
        return LostNode.isMarked(api, node);
    }

    /** A pod that has no node yet will start with the current list. */
    boolean isEnforced(Share share) {
        Optional<ObjectNode> pod = api.get(ref(Kind.POD, share.volume()));
        if (pod.isEmpty() || pod.get().at("/spec/nodeName").asString("").isEmpty()) {
            return true;
        }
        String address = pod.get().at("/status/podIP").asString("");
        long version = address.isEmpty() ? 0 : enforcedVersion.applyAsLong(address);
        return version >= share.version() || (version == 0 && cannotStart(pod.get()));
    }

    /** A pod that is only starting may have got the previous list a moment ago. */
    private static boolean cannotStart(JsonNode pod) {
        String started = pod.at("/status/startTime").asString("");
        return pod.at("/status/containerStatuses/0/state").has("waiting")
                && !started.isEmpty()
                && Instant.parse(started).plus(START_TIMEOUT).isBefore(Instant.now());
    }
}
