package io.ashlar.ops.backup;

import java.util.Map;
import java.util.Optional;

/**
 * Names a Kubernetes PersistentVolumeClaim. The CSI driver records it in the labels of the claim's
 * volume, and so do the volume's backups.
 */
public record ClaimName(String namespace, String name) {

    /** Starts the keys of all labels that the CSI driver sets and trusts. */
    public static final String LABEL_PREFIX = "csi.ashlar.io/";

    private static final String NAMESPACE_LABEL = LABEL_PREFIX + "namespace";
    private static final String NAME_LABEL = LABEL_PREFIX + "claim";
    private static final String CLASS_LABEL = LABEL_PREFIX + "storage-class";

    /**
     * The time at which the claim was deleted. A volume that Kubernetes retains keeps its other
     * labels and its backup schedule.
     */
    public static final String RELEASED_LABEL = LABEL_PREFIX + "released-at";

    /** Names the claim of a restored volume until the CSI driver has returned that volume. */
    public static final String RESTORING_LABEL = LABEL_PREFIX + "restoring-for";

    /** Returns the claim that the labels of a volume or backup name. */
    public static Optional<ClaimName> of(Map<String, String> labels) {
        String namespace = labels.get(NAMESPACE_LABEL);
        String name = labels.get(NAME_LABEL);
        return namespace == null || name == null
                ? Optional.empty()
                : Optional.of(new ClaimName(namespace, name));
    }

    /** Returns the labels of the claim's volume. An empty {@code storageClass} is left out. */
    public Map<String, String> labels(String storageClass) {
        return storageClass.isEmpty()
                ? Map.of(NAMESPACE_LABEL, namespace, NAME_LABEL, name)
                : Map.of(NAMESPACE_LABEL, namespace, NAME_LABEL, name, CLASS_LABEL, storageClass);
    }

    @Override
    public String toString() {
        return namespace + "/" + name;
    }
}
