package io.ashlar.ops.cli;

import picocli.CommandLine.Option;

/** The operator's consent to ports that other machines can use without authentication. */
final class TrustedNetworkOption {

    @Option(
            names = "--trusted-network",
            description =
                    "Allows ports without authentication on addresses other than loopback. Anyone who can reach them has access to the data.")
    boolean trusted;
}
