package io.ashlar.common.id;

import java.util.Optional;

/**
 * The host NQNs of the machines that have joined the cluster. A machine does not choose its NQN, so
 * it cannot claim that of another host.
 */
public final class MachineNqn {

    private static final String PREFIX = "nqn.2026-12.io.ashlar:machine:";

    private MachineNqn() {}

    /** Returns the NQN of the machine with this name. */
    public static String of(String name) {
        return PREFIX + name;
    }

    /** Returns the machine's name, or empty for the NQN of any other host. */
    public static Optional<String> name(String host) {
        return host.startsWith(PREFIX)
                ? Optional.of(host.substring(PREFIX.length()))
                : Optional.empty();
    }
}
