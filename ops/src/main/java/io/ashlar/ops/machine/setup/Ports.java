package io.ashlar.ops.machine.setup;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.server.NvmeConfig;
import java.util.List;
import java.util.stream.Stream;

/** The ports on which a member listens. */
public record Ports(int metadata, int peer, int nbd, int nvme, int api) {

    public static final Ports DEFAULT = new Ports(10801, 10808, 10809, NvmeConfig.PORT, 10881);

    /** Returns six consecutive ports. */
    public static Ports from(int first) {
        if (first < 1024 || first > 65530) {
            throw new StorageException(
                    ErrorCode.INVALID, "--first-port must be from 1024 to 65530");
        }
        return new Ports(first, first + 2, first + 3, first + 4, first + 5);
    }

    /** The other machines derive the metadata peer's port from this one. */
    int agent() {
        return metadata + 1;
    }

    /** Returns the ports that the members must reach on each other. */
    List<Integer> internal() {
        return List.of(metadata, agent(), peer, nbd);
    }

    List<Integer> all() {
        int discovery = NvmeConfig.defaultDiscoveryPort(new HostPort("*", nvme));
        return Stream.of(metadata, agent(), peer, nbd, nvme, discovery, api)
                .filter(port -> port > 0)
                .toList();
    }
}
