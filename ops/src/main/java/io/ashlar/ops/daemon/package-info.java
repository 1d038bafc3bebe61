/**
 * The composition root of the daemons. It assembles a process from the cluster's components,
 * announces readiness, configures logging, and closes the components in order on shutdown.
 */
@NullMarked
package io.ashlar.ops.daemon;

import org.jspecify.annotations.NullMarked;
