/**
 * TLS 1.3 with pre-shared keys (PSKs), as the NVMe over TCP Transport Specification defines it.
 *
 * <p>A host has one configured key. The host and the target derive from it a PSK for each
 * subsystem, and the PSK's identity, which names the host and the subsystem.
 *
 * <p>The JDK has no handshake with such keys, so the caller provides one. The records that follow
 * are encrypted here.
 */
@NullMarked
package io.ashlar.common.psk;

import org.jspecify.annotations.NullMarked;
