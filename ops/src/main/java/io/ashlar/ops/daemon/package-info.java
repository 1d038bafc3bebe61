/**
 * Starts and stops the daemon processes. This package assembles a process from the cluster's
 * components, configures logging, announces readiness, and closes the components in order on
 * shutdown.
 */
@NullMarked
package io.ashlar.ops.daemon;

import org.jspecify.annotations.NullMarked;
