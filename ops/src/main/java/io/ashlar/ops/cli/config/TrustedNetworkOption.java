package io.ashlar.ops.cli.config;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.cli.config.CheckedOptions.Refusal;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The operator's consent to ports that other machines can use without authentication. */
public final class TrustedNetworkOption {

    public static final String NAME = "--trusted-network";

    @Option(
            names = NAME,
            description =
                    "Allows ports without authentication on addresses other than loopback. Anyone who can reach them has access.")
    public boolean trusted;

    /** Whether a port without authentication may listen on this address. */
    public boolean allows(HostPort address) {
        return trusted || address.resolvesToLoopback();
    }

    /**
     * Checks a daemon's port that has no authentication.
     *
     * @param remedy the configuration that turns authentication on
     */
    public Optional<Refusal> check(String option, HostPort address, String remedy) {
        return allows(address)
                ? Optional.empty()
                : Optional.of(
                        new Refusal(
                                Optional.of(option),
                                "anyone who can reach %s (--%s) could use it without authentication: set %s, or on a private network 'trusted-network = true' (%s)"
                                        .formatted(address, option, remedy, NAME)));
    }

    /** Refuses a port that cannot have authentication, unless it is allowed. */
    public void require(HostPort address, String exposed) {
        if (!allows(address)) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "anyone who can reach %s would see %s: add %s to allow that, or listen on 127.0.0.1 and connect through 'ssh -L'"
                            .formatted(address, exposed, NAME));
        }
    }
}
