package io.ashlar.ops.authority;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Machine;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.cluster.Arguments;
import java.security.PublicKey;
import java.util.List;
import java.util.Optional;

/**
 * A machine that is about to get its first certificate.
 *
 * @param agent the address at which others reach a member's agent; empty for a host
 * @param api the address of a member's management API
 * @param names further DNS names and IP addresses for a member's certificate
 */
public record Applicant(
        String name, Optional<HostPort> agent, Optional<HostPort> api, List<String> names) {

    /** Returns the machine's entry for the list, or throws {@code INVALID}. */
    Machine as(Machine.Role role, PublicKey key) {
        for (String one : names) {
            if (!one.matches("[A-Za-z0-9*:][A-Za-z0-9._:-]{0,252}")) {
                throw new StorageException(
                        ErrorCode.INVALID, "'" + one + "' is neither a DNS name nor an IP address");
            }
        }
        return Arguments.checked(
                () -> new Machine(name, role, Machine.fingerprint(key), agent, api, List.of()));
    }
}
