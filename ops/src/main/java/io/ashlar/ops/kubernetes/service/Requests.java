package io.ashlar.ops.kubernetes.service;

import csi.v1.Csi.VolumeCapability;
import csi.v1.Csi.VolumeCapability.AccessMode.Mode;
import io.ashlar.grpc.CallFailure;
import io.grpc.Status;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Validation that is common to all CSI requests. */
public final class Requests {

    /** The supported file systems. */
    static final Set<String> FILE_SYSTEMS = Set.of("ext4", "xfs");

    private Requests() {}

    public static CallFailure invalid(String message) {
        return new CallFailure(Status.INVALID_ARGUMENT, message);
    }

    /** Returns the value of a required field. */
    public static String required(String value, String field) {
        if (value.isEmpty()) {
            throw invalid("'" + field + "' is missing");
        }
        return value;
    }

    public static Path path(String value, String field) {
        return Path.of(required(value, field));
    }

    /** Returns a required capability, after checking that it is supported. */
    public static VolumeCapability required(VolumeCapability capability) {
        if (capability.equals(VolumeCapability.getDefaultInstance())) {
            throw invalid("'volume_capability' is missing");
        }
        return checked(capability);
    }

    /** Checks that there is at least one capability and that all are supported. */
    public static List<VolumeCapability> required(List<VolumeCapability> capabilities) {
        if (capabilities.isEmpty()) {
            throw invalid("'volume_capabilities' is missing");
        }
        return capabilities.stream().map(Requests::checked).toList();
    }

    private static VolumeCapability checked(VolumeCapability wanted) {
        problem(wanted)
                .ifPresent(message -> {
                    throw invalid(message);
                });
        return wanted;
    }

    /** Why a capability is unsupported; empty if it is supported. */
    public static Optional<String> problem(VolumeCapability wanted) {
        if (mode(wanted) == Mode.UNKNOWN || mode(wanted) == Mode.UNRECOGNIZED) {
            return Optional.of("'access_mode' is missing or unknown");
        }
        if (!wanted.hasBlock() && !wanted.hasMount()) {
            return Optional.of("'access_type' must be either 'block' or 'mount'");
        }
        String fs = wanted.getMount().getFsType();
        if (!fs.isEmpty() && !FILE_SYSTEMS.contains(fs)) {
            return Optional.of("file system '" + fs + "' is not supported; use ext4 or xfs");
        }
        if (wanted.hasMount() && mode(wanted) == Mode.MULTI_NODE_SINGLE_WRITER) {
            return Optional.of(
                    "a file system cannot have one writer and readers on other nodes; use ReadWriteMany");
        }
        return Optional.empty();
    }

    public static Mode mode(VolumeCapability use) {
        return use.getAccessMode().getMode();
    }

    /** Whether several nodes may use the volume at the same time. */
    public static boolean manyNodes(VolumeCapability use) {
        return switch (mode(use)) {
            case MULTI_NODE_READER_ONLY, MULTI_NODE_SINGLE_WRITER, MULTI_NODE_MULTI_WRITER -> true;
            default -> false;
        };
    }

    /** Whether the access mode allows no writer. */
    public static boolean readOnly(VolumeCapability use) {
        return mode(use) == Mode.SINGLE_NODE_READER_ONLY
                || mode(use) == Mode.MULTI_NODE_READER_ONLY;
    }

    /** Rejects unknown parameters, so that a typing mistake is not silently ignored. */
    public static void known(Collection<String> given, Set<String> known) {
        given.stream()
                .filter(name -> !known.contains(name) && !name.startsWith("csi.storage.k8s.io/"))
                .findFirst()
                .ifPresent(name -> {
                    throw invalid(
                            "parameter '%s' is unknown; supported parameters: %s"
                                    .formatted(
                                            name, known.isEmpty() ? "none" : new TreeSet<>(known)));
                });
    }
}
