package io.ashlar.ops.kubernetes.failover;

import io.ashlar.common.crypt.Sha256;
import io.ashlar.ops.kubernetes.client.Api;
import io.ashlar.ops.kubernetes.client.Kind;
import io.ashlar.ops.kubernetes.client.LostNode;
import io.ashlar.ops.kubernetes.client.Metadata;
import io.ashlar.ops.kubernetes.client.PersistentVolumes;
import io.ashlar.ops.kubernetes.client.Ref;
import io.ashlar.ops.kubernetes.service.Identity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads the {@link Workloads} of a node from Kubernetes.
 *
 * @param namespace that of Ashlar's own pods
 */
record WorkloadReader(Api api, String namespace) {

    /** Starts the name of this driver's volumes in a node's status. */
    static final String IN_USE_PREFIX = "kubernetes.io/csi/" + Identity.DRIVER + "^";

    /**
     * The sources of volumes through which a pod cannot change anything that its successor sees.
     */
    private static final Set<String> PRIVATE =
            Set.of("configMap", "downwardAPI", "emptyDir", "image", "projected", "secret");

    /** No volume moves without the controller, and it may have been on the lost node. */
    private static final Set<String> OWN_APPS = Set.of("ashlar-controller", "ashlar-failover");

    Workloads read(JsonNode node) {
        String name = Metadata.name(node);
        List<Workloads.Pod> pods =
                api.list(Kind.POD, "", Api.withField("spec.nodeName=" + name))
                        .filter(pod -> !hasEnded(pod))
                        .map(this::pod)
                        .filter(pod -> pod.wanted() || !pod.volumes().isEmpty())
                        .toList();
        Set<String> unused =
                node.at("/status/volumesInUse")
                        .valueStream()
                        .map(JsonNode::asString)
                        .filter(volume -> volume.startsWith(IN_USE_PREFIX))
                        .map(volume -> volume.substring(IN_USE_PREFIX.length()))
                        .filter(handle ->
                                pods.stream().noneMatch(pod -> pod.volumes().contains(handle)))
                        .filter(handle -> attachedFailsOver(handle, name))
                        .collect(Collectors.toSet());
        return new Workloads(pods, unused);
    }

    /**
     * Whether the kubelet has yet to unstage a volume that was taken from it. For a new pod, it
     * would not stage that volume again.
     */
    static boolean hasDetachedMounts(JsonNode node) {
        List<String> attached = node.at("/status/volumesAttached").findValuesAsString("name");
        return node.at("/status/volumesInUse")
                .valueStream()
                .map(JsonNode::asString)
                .anyMatch(volume -> volume.startsWith(IN_USE_PREFIX) && !attached.contains(volume));
    }

    /** A finalizer can keep a pod after its forced deletion. */
    private static boolean hasEnded(JsonNode pod) {
        return Set.of("Succeeded", "Failed").contains(pod.at("/status/phase").asString(""))
                || pod.at("/metadata/deletionGracePeriodSeconds").asInt(-1) == 0;
    }

    /** Kubernetes derives an attachment's name from the volume, the driver and the node. */
    private boolean attachedFailsOver(String handle, String node) {
        return api.get(
                        Kind.VOLUME_ATTACHMENT.named(
                                "", "csi-" + Sha256.ofText(handle + Identity.DRIVER + node)))
                .flatMap(attachment ->
                        volume(attachment.at("/spec/source/persistentVolumeName").asString("")))
                .filter(PersistentVolumes::failsOver)
                .isPresent();
    }

    private Optional<ObjectNode> volume(String name) {
        return name.isEmpty() ? Optional.empty() : api.get(Kind.PERSISTENT_VOLUME.named("", name));
    }

    private Workloads.Pod pod(JsonNode pod) {
        Ref name = Kind.POD.of(pod);
        boolean own =
                name.namespace().equals(namespace) && OWN_APPS.contains(Metadata.label(pod, "app"));
        Set<String> handles = new TreeSet<>();
        List<String> obstacles = new ArrayList<>(obstacle(pod).stream().toList());
        boolean wanted = own;
        for (JsonNode source : pod.at("/spec/volumes")) {
            String label = source.path("name").asString("");
            Optional<ObjectNode> volume =
                    claimOf(name, source)
                            .flatMap(api::get)
                            .flatMap(claim -> volume(claim.at("/spec/volumeName").asString("")));
            Optional<String> handle = volume.flatMap(PersistentVolumes::handle);
            if (handle.isPresent()) {
                handles.add(handle.get());
                if (PersistentVolumes.failsOver(volume.orElseThrow())) {
                    wanted = true;
                } else {
                    obstacles.add(
                            "its volume '%s' does not have failover enabled".formatted(label));
                }
            } else if (!own
                    && !isPrivate(pod, source)) { // several processes may use a backup store
                obstacles.add(
                        "Ashlar cannot fence its volume '%s', which belongs to another driver"
                                .formatted(label));
            }
        }
        return new Workloads.Pod(
                name, Metadata.uid(pod), handles, wanted, obstacles.stream().findFirst());
    }

    private static Optional<Ref> claimOf(Ref pod, JsonNode source) {
        String claim =
                source.has("ephemeral")
                        ? pod.name() + "-" + source.path("name").asString("")
                        : source.at("/persistentVolumeClaim/claimName").asString("");
        return claim.isEmpty()
                ? Optional.empty()
                : Optional.of(Kind.CLAIM.named(pod.namespace(), claim));
    }

    /**
     * A host path may be a network file system, so it counts only if the pod cannot write to it.
     */
    private static boolean isPrivate(JsonNode pod, JsonNode source) {
        if (!source.has("hostPath")) {
            return PRIVATE.stream().anyMatch(source::has);
        }
        return pod.path("spec").findValues("volumeMounts").stream()
                .flatMap(JsonNode::valueStream)
                .filter(mount -> mount.path("name").equals(source.path("name")))
                .allMatch(mount -> mount.path("readOnly").asBoolean(false));
    }

    /** Why the deletion of a pod would not start it on another node. */
    private static Optional<String> obstacle(JsonNode pod) {
        String owner =
                pod.at("/metadata/ownerReferences")
                        .valueStream()
                        .filter(reference -> reference.path("controller").asBoolean(false))
                        .map(reference -> reference.path("kind").asString(""))
                        .findFirst()
                        .orElse("");
        if (Metadata.isTerminating(pod)) {
            return Optional.empty();
        } else if (owner.isEmpty()) {
            return Optional.of("no controller would create it again");
        } else if (owner.equals("DaemonSet")) {
            return Optional.of("it belongs to a DaemonSet");
        }
        return LostNode.isToleratedBy(pod)
                ? Optional.of("it tolerates the taint " + LostNode.KEY)
                : Optional.empty();
    }
}
