package io.ashlar.metadata.model;

import io.ashlar.common.config.Machine;
import java.util.List;
import java.util.Optional;

/**
 * A row of the table of join tokens.
 *
 * @param hash the SHA-256 of the secret, in hexadecimal
 * @param volumes the patterns that a host gets
 * @param usedBy the machine that has joined with it
 */
public record JoinTokenRow(
        String hash,
        Machine.Role role,
        List<String> volumes,
        long expiresAtMillis,
        Optional<Machine> usedBy) {

    private static final int ID_LENGTH = 12;

    /** Checks the values. */
    public JoinTokenRow {
        volumes = List.copyOf(volumes);
        Machine.checkVolumes(role, volumes);
        if (!hash.matches("[0-9a-f]{64}")) {
            throw new IllegalArgumentException("a token's hash has 64 hexadecimal digits");
        }
    }

    /** Returns the name by which an operator knows the token with this hash. */
    public static String idOf(String hash) {
        return hash.substring(0, ID_LENGTH);
    }

    public String id() {
        return idOf(hash);
    }

    public boolean expired(long nowMillis) {
        return nowMillis >= expiresAtMillis;
    }
}
