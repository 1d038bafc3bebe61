package io.ashlar.dataplane.nvme.auth;

import java.util.Optional;

/**
 * The secrets that a host and the servers share.
 *
 * @param host what the host proves
 * @param controller what a controller proves if the host asks for it
 */
record Credentials(Secret host, Optional<Secret> controller) {}
