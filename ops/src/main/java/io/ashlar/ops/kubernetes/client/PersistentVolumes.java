package io.ashlar.ops.kubernetes.client;

import io.ashlar.ops.kubernetes.service.Identity;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads PersistentVolumes and the sizes of claims. */
public final class PersistentVolumes {

    /**
     * The parameter of a storage class, and the attribute of its volumes, that enables failover.
     */
    public static final String FAILOVER = "failover";

    /** It overrides the attribute, which Kubernetes cannot change. */
    private static final String FAILOVER_ANNOTATION = Identity.DRIVER + "/" + FAILOVER;

    private static final Pattern QUANTITY =
            Pattern.compile("([0-9.]+(?:[eE][0-9]{1,2})?)(?:([kKMGTPE])(i?))?");

    private PersistentVolumes() {}

    /** The CSI volume id; empty if the volume belongs to another driver. */
    public static Optional<String> handle(JsonNode volume) {
        return volume.at("/spec/csi/driver").asString("").equals(Identity.DRIVER)
                ? Optional.of(volume.at("/spec/csi/volumeHandle").asString(""))
                : Optional.empty();
    }

    /** Finds the PersistentVolume with a CSI volume id. Only a static one has another name. */
    public static Optional<ObjectNode> find(Api api, String handle) {
        Predicate<JsonNode> matches = volume -> handle(volume).equals(Optional.of(handle));
        return api.get(Kind.PERSISTENT_VOLUME.named("", handle))
                .filter(matches)
                .or(() ->
                        api.list(Kind.PERSISTENT_VOLUME, "", Map.of()).filter(matches).findFirst());
    }

    public static boolean failsOver(JsonNode volume) {
        String annotation = Metadata.annotation(volume, FAILOVER_ANNOTATION);
        return Boolean.parseBoolean(
                annotation.isEmpty()
                        ? volume.at("/spec/csi/volumeAttributes").path(FAILOVER).asString("")
                        : annotation);
    }

    /** The bytes of a quantity such as {@code 128Mi}; 0 if it is absent. */
    public static long bytes(JsonNode quantity) {
        Matcher parts = QUANTITY.matcher(quantity.asString(""));
        if (!parts.matches()) {
            return 0;
        }
        BigDecimal number = new BigDecimal(parts.group(1));
        if (parts.group(2) == null) {
            return number.longValue();
        }
        int power = 1 + "KMGTPE".indexOf(parts.group(2).toUpperCase(Locale.ROOT));
        return number.multiply(
                        BigDecimal.valueOf(parts.group(3).isEmpty() ? 1000 : 1024).pow(power))
                .longValue();
    }
}
