/**
 * In-band authentication of NVMe hosts with DH-HMAC-CHAP (NVMe Base Specification 2.0, 8.13).
 *
 * <p>A host proves that it has the secret that belongs to its NQN, and may ask the controller to
 * prove a second one. The package does no network I/O: the target hands it the payloads of
 * Authentication Send and Authentication Receive. It protects the start of a connection only; the
 * commands that follow are neither encrypted nor signed.
 */
@Internal
@NullMarked
package io.ashlar.dataplane.nvme.auth;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
