package io.ashlar.ops.csi;

import io.ashlar.common.rpc.CallFailure;
import io.ashlar.common.rpc.Status;
import io.ashlar.ops.csi.message.AccessMode;
import io.ashlar.ops.csi.message.Capability;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What every request is held to. */
final class Requests {

    /** File systems that a volume may get. */
    static final Set<String> FILE_SYSTEMS = Set.of("ext4", "xfs");

    private Requests() {}

    static CallFailure invalid(String message) {
        return new CallFailure(Status.INVALID_ARGUMENT, message);
    }

    /** A field that has to be there. */
    static String required(String value, String field) {
        if (value.isEmpty()) {
            throw invalid("'" + field + "' is missing");
        }
        return value;
    }

    /** A capability that has to be there, and that a volume can have. */
    static Capability required(Optional<Capability> capability) {
        return checked(capability.orElseThrow(() -> invalid("'volume_capability' is missing")));
    }

    /** Capabilities, of which there has to be one. */
    static List<Capability> required(List<Capability> capabilities) {
        if (capabilities.isEmpty()) {
            throw invalid("'volume_capabilities' is missing");
        }
        return capabilities.stream().map(Requests::checked).toList();
    }

    private static Capability checked(Capability wanted) {
        flaw(wanted)
                .ifPresent(message -> {
                    throw invalid(message);
                });
        return wanted;
    }

    /** Why no volume can be used so; empty if each can. */
    static Optional<String> flaw(Capability wanted) {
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
        if (wanted.mount().isPresent() && wanted.mode().manyNodes() && !wanted.mode().readOnly()) {
            return Optional.of(
                    "ext4 and xfs cannot be mounted read-write on several nodes; use volumeMode Block");
        }
        return Optional.empty();
    }

    /** Refuses parameters by a name that nobody knows: a typing mistake must not pass silently. */
    static void known(Collection<String> given, Set<String> known) {
        given.stream()
                .filter(name -> !known.contains(name) && !name.startsWith("csi.storage.k8s.io/"))
                .findFirst()
                .ifPresent(name -> {
                    throw invalid(
                            "parameter '%s' is unknown; supported parameters: %s"
                                    .formatted(name, known.isEmpty() ? "none" : known));
                });
    }
}
