/**
 * A small NVMe/TCP host in user space, for benchmarks and tests.
 *
 * <p>It follows the NVMe base, NVM command set and TCP transport specifications, and sends the same
 * commands in the same order as Linux's driver. It shares no NVMe code with the server's target, so
 * that each checks the other. It has TLS, but no multipath and no DH-HMAC-CHAP.
 *
 * <p>An {@link io.ashlar.ops.nvmeclient.Initiator} is one host with one event loop. Its controllers
 * may be called from any thread. Their futures complete on the loop.
 */
@NullMarked
package io.ashlar.ops.nvmeclient;

import org.jspecify.annotations.NullMarked;
