package io.ashlar.ops.console;

import java.util.Optional;

/**
 * The content of {@code state.json}.
 *
 * @param atMillis the time of the last successful refresh, in ms since 1970
 * @param failure why the latest refresh failed; {@code cluster} is then stale
 * @param cluster empty if no refresh has succeeded yet
 */
record State(long atMillis, Optional<String> failure, Optional<ClusterReport> cluster) {}
