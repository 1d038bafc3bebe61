/**
 * Starts and stops this machine's units. Commands that run as root call {@code systemctl}. The
 * agent listens on the network and has no privileges, so it asks the package's {@code
 * ashlar-control.socket}.
 */
@NullMarked
package io.ashlar.ops.systemd;

import org.jspecify.annotations.NullMarked;
