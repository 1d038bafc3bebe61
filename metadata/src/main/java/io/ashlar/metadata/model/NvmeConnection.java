package io.ashlar.metadata.model;

/**
 * A host's live I/O controller for one subsystem, as its server reports it.
 *
 * @param accessible whether the server can serve the volume now
 * @param authenticated whether the host has proved its identity on it
 * @param needsSecret whether the server would now require the host to authenticate
 * @param tls whether it is encrypted
 * @param previousKey whether the host has proved a key that is being replaced
 */
public record NvmeConnection(
        HostSubsystem subsystem,
        boolean accessible,
        boolean authenticated,
        boolean needsSecret,
        boolean tls,
        boolean previousKey) {

    /** Whether the host was given a secret after it had connected without one. */
    public boolean lacksAuthentication() {
        return needsSecret && !authenticated;
    }

    /** Combines two controllers that a host has on the same server. They count as one path. */
    public NvmeConnection and(NvmeConnection other) {
        return new NvmeConnection(
                subsystem,
                accessible || other.accessible,
                authenticated && other.authenticated,
                needsSecret || other.needsSecret,
                tls && other.tls,
                previousKey || other.previousKey);
    }
}
