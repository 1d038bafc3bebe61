package io.ashlar.ops.csi.service;

import io.ashlar.common.rpc.CallFailure;
import io.ashlar.common.rpc.Status;
import io.ashlar.ops.csi.message.AccessMode;
import io.ashlar.ops.csi.message.Capability;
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

    /** Returns a required capability, after checking that it is supported. */
    public static Capability required(Optional<Capability> capability) {
        return checked(capability.orElseThrow(() -> invalid("'volume_capability' is missing")));
    }

    /** Checks that there is at least one capability and that all are supported. */
    public static List<Capability> required(List<Capability> capabilities) {
        if (capabilities.isEmpty()) {
            throw invalid("'volume_capabilities' is missing");
        }
        return capabilities.stream().map(Requests::checked).toList();
    }

    private static Capability checked(Capability wanted) {
        problem(wanted)
                .ifPresent(message -> {
                    throw invalid(message);
                });
        return wanted;
    }

    /** Why a capability is unsupported; empty if it is supported. */
    public static Optional<String> problem(Capability wanted) {
        if (wanted.mode() == AccessMode.UNKNOWN) {
            return Optional.of("'access_mode' is missing or unknown");
        }
        if (wanted.block().isPresent() == wanted.mount().isPresent()) {
            return Optional.of("'access_type' must be either 'block' or 'mount'");
        }
        String fs = wanted.mount().map(Capability.Mount::fsType).orElse("");
        if (!fs.isEmpty() && !FILE_SYSTEMS.contains(fs)) {
            return Optional.of("file system '" + fs + "' is not supported; use ext4 or xfs");
        }
        if (wanted.mount().isPresent() && wanted.mode() == AccessMode.MULTI_NODE_SINGLE_WRITER) {
            return Optional.of(
                    "a file system cannot have one writer and readers on other nodes; use ReadWriteMany");
        }
        return Optional.empty();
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
