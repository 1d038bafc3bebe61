/**
 * Authentication of NVMe hosts: the TLS handshake with a pre-shared key, and DH-HMAC-CHAP (NVMe
 * Base Specification 2.0, 8.13).
 *
 * <p>A host proves that it has a key that belongs to its NQN. The package does no network I/O: the
 * target hands it handshake records, and the payloads of Authentication Send and Authentication
 * Receive. DH-HMAC-CHAP protects only the start of a connection; TLS also protects what follows.
 */
@NullMarked
package io.ashlar.dataplane.nvme.auth;

import org.jspecify.annotations.NullMarked;
