package io.ashlar.ops.host.relay;

import io.ashlar.common.config.HostPort;
import java.util.List;
import java.util.Optional;

/**
 * The options with which another process reaches the same cluster as a command.
 *
 * @param tls the TLS directory, as an absolute path
 * @param servers the NBD addresses, if they are given
 * @param metadata the metadata peers, if neither those nor the TLS directory's list are used
 */
public record ClusterOptions(
        Optional<String> tls, List<HostPort> servers, List<HostPort> metadata) {}
