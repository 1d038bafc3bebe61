/**
 * Blocks, block ranges and sets, and checksummed payloads. End-to-end checksums (guarantee P10 in
 * protocol.md) start here.
 */
@NullMarked
package io.ashlar.common.block;

import org.jspecify.annotations.NullMarked;
