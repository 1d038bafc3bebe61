package io.ashlar.ops.kubernetes.share;

import io.ashlar.common.crypt.Sha256;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.kubernetes.client.Api;
import io.ashlar.ops.kubernetes.client.Kind;
import io.ashlar.ops.kubernetes.client.Metadata;
import io.ashlar.ops.kubernetes.client.PersistentVolumes;
import io.ashlar.ops.kubernetes.client.Ref;
import io.ashlar.ops.kubernetes.nfs.NfsServer;
import io.ashlar.ops.kubernetes.nfs.Share;
import io.ashlar.ops.kubernetes.service.Identity;
import io.ashlar.ops.kubernetes.service.Names;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Creates and deletes the Kubernetes objects of a share's NFS server: a Service, a second
 * PersistentVolume for the volume, its claim, and a StatefulSet with one pod. Callers make one call
 * per volume at a time.
 */
final class ServerObjects {

    private static final String TEMPLATE_ANNOTATION = Identity.DRIVER + "/template";

    private final ShareStore store;
    private final Api api;
    private final ObjectNode podTemplate;
    private final String templateDigest;

    /**
     * The template's container mounts the volumes {@code data} and {@code share}, which this adds.
     */
    ServerObjects(ShareStore store, ObjectNode podTemplate) {
        this.store = store;
        this.api = store.api();
        this.podTemplate = podTemplate;
        this.templateDigest = Sha256.ofText(podTemplate.toString());
    }

    /** Creates what is missing, and returns the share with its address. */
    Share create(ShareStore.Stored stored, long bytes) {
        Share share = stored.share();
        ObjectNode service = createIfMissing(stored, Kind.SERVICE, () -> service(share));
        Share located =
                store.replace(stored, share.at(service.at("/spec/clusterIP").asString(""))).share();
        ObjectNode volume =
                createIfMissing(stored, Kind.PERSISTENT_VOLUME, () -> volume(share, bytes));
        if (volume.at("/status/phase")
                .asString("")
                .equals("Released")) { // its claim was deleted by hand
            api.delete(Kind.PERSISTENT_VOLUME.of(volume), Metadata.uid(volume), /* force= */ false);
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "the PersistentVolume " + Metadata.name(volume) + " is being replaced");
        }
        createIfMissing(stored, Kind.CLAIM, () -> claim(volume));
        ObjectNode set = createIfMissing(stored, Kind.STATEFUL_SET, () -> statefulSet(share));
        if (!Metadata.annotation(set, TEMPLATE_ANNOTATION).equals(templateDigest)) {
            Metadata.annotations(set).put(TEMPLATE_ANNOTATION, templateDigest);
            set.withObject("/spec").set("template", pod(share));
            api.update(Kind.STATEFUL_SET, set);
        }
        return located;
    }

    private ObjectNode createIfMissing(
            ShareStore.Stored owner, Kind kind, Supplier<Map<String, ?>> spec) {
        String volume = owner.share().volume();
        return api.get(store.ref(kind, volume))
                .orElseGet(() -> {
                    ObjectNode object = store.newObject(kind, volume);
                    object.set("spec", Json.MAPPER.valueToTree(spec.get()));
                    if (kind != Kind.PERSISTENT_VOLUME) {
                        ObjectNode reference =
                                store.ref(Kind.CONFIG_MAP, volume)
                                        .reference(Metadata.uid(owner.configMap()));
                        reference.remove("namespace");
                        object.withArray("/metadata/ownerReferences").add(reference);
                    }
                    if (kind == Kind.STATEFUL_SET) {
                        Metadata.annotations(object).put(TEMPLATE_ANNOTATION, templateDigest);
                    }
                    return api.create(kind, object);
                });
    }

    private static Map<String, String> selector(Share share) {
        return Map.of(ShareStore.LABEL, ShareStore.name(share.volume()));
    }

    /** Kubernetes takes a pod for not ready when only its kubelet is down, so that is ignored. */
    private static Map<String, ?> service(Share share) {
        return Map.of(
                "clusterIP", share.address(),
                "selector", selector(share),
                "publishNotReadyAddresses", true,
                "ports", List.of(Map.of("name", "nfs", "port", NfsServer.PORT)));
    }

    /** It has the storage class of the user's volume, because only a class can allow growth. */
    private Map<String, ?> volume(Share share, long bytes) {
        JsonNode original =
                PersistentVolumes.find(api, share.volume())
                        .map(found -> found.path("spec"))
                        .orElse(Json.MAPPER.missingNode());
        Map<String, Object> spec = new HashMap<>();
        spec.put("accessModes", List.of("ReadWriteOnce"));
        spec.put("capacity", Map.of("storage", Long.toString(bytes)));
        spec.put(
                "claimRef",
                Map.of("namespace", store.namespace(), "name", ShareStore.name(share.volume())));
        spec.put(
                "csi",
                Map.of(
                        "driver",
                        Identity.DRIVER,
                        "volumeHandle",
                        Names.ofNfsServer(share.volume()),
                        "fsType",
                        "ext4",
                        "volumeAttributes",
                        Map.of(PersistentVolumes.FAILOVER, "true")));
        spec.put("mountOptions", share.mountOptions());
        spec.put("persistentVolumeReclaimPolicy", "Retain");
        spec.put("storageClassName", original.path("storageClassName").asString(""));
        if (original.has("nodeAffinity")) {
            spec.put("nodeAffinity", original.get("nodeAffinity"));
        }
        return spec;
    }

    private static Map<String, ?> claim(ObjectNode volume) {
        return Map.of(
                "accessModes", volume.at("/spec/accessModes"),
                "resources", Map.of("requests", volume.at("/spec/capacity")),
                "storageClassName", volume.at("/spec/storageClassName").asString(""),
                "volumeName", Metadata.name(volume));
    }

    /**
     * A new template applies to the next pod, so that an upgrade does not interrupt the clients.
     */
    private Map<String, ?> statefulSet(Share share) {
        return Map.of(
                "replicas", 1,
                "serviceName", ShareStore.name(share.volume()),
                "selector", Map.of("matchLabels", selector(share)),
                "revisionHistoryLimit", 1,
                "updateStrategy", Map.of("type", "OnDelete"),
                "template", pod(share));
    }

    private ObjectNode pod(Share share) {
        String name = ShareStore.name(share.volume());
        ObjectNode pod = podTemplate.deepCopy();
        Metadata.labels(pod)
                .put(ShareStore.LABEL, name)
                .put("velero.io/exclude-from-backup", "true");
        ArrayNode volumes = pod.withArray("/spec/volumes");
        volumes.addObject()
                .put("name", "data")
                .putObject("persistentVolumeClaim")
                .put("claimName", name);
        volumes.addObject().put("name", "share").putObject("configMap").put("name", name);
        return pod;
    }

    /**
     * Takes the next steps to delete a share's objects, and returns whether all are gone. The
     * ConfigMap goes last, because it is the record that the others may exist.
     */
    boolean delete(String volume) {
        boolean gone = true;
        for (Kind kind : List.of(Kind.STATEFUL_SET, Kind.POD, Kind.CLAIM)) {
            gone &= isDeleted(kind, volume);
        }
        return gone
                && !isAttached(volume)
                && isDeleted(Kind.PERSISTENT_VOLUME, volume)
                && isDeleted(Kind.SERVICE, volume)
                && isDeleted(Kind.CONFIG_MAP, volume);
    }

    /** The attacher needs the PersistentVolume to detach it. */
    private boolean isAttached(String volume) {
        return api.list(Kind.VOLUME_ATTACHMENT, "", Map.of())
                .map(each -> each.at("/spec/source/persistentVolumeName").asString(""))
                .anyMatch(ShareStore.name(volume)::equals);
    }

    private boolean isDeleted(Kind kind, String volume) {
        Ref ref = store.ref(kind, volume);
        Optional<ObjectNode> found = api.get(ref);
        if (found.isEmpty() || Metadata.isTerminating(found.get())) {
            return found.isEmpty();
        }
        api.delete(ref, Metadata.uid(found.get()), /* force= */ false);
        return api.get(ref).isEmpty();
    }

    /** Asks Kubernetes to grow the server's file system, and returns whether it has. */
    boolean grow(String volume, long bytes) {
        Optional<ObjectNode> claim = api.get(store.ref(Kind.CLAIM, volume));
        if (claim.isEmpty()
                || PersistentVolumes.bytes(claim.get().at("/status/capacity/storage")) >= bytes) {
            return true; // a file system also grows when it is mounted
        }
        ObjectNode requests = claim.get().withObject("/spec/resources/requests");
        if (PersistentVolumes.bytes(requests.path("storage")) < bytes) {
            requests.put("storage", Long.toString(bytes));
            api.update(Kind.CLAIM, claim.get());
        }
        store.sync(volume);
        return false;
    }
}
