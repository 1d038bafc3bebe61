/**
 * The messages that storage servers exchange: between coordinators and mirrors, and between
 * forwarding servers and lease holders. They are plain values; the {@code net} package encodes
 * them.
 *
 * <p>Some type names differ from the terms in protocol.md: a "promise" is a read lease, a "cut" is
 * a snapshot point, a "survey" is a block status query, and "room" is free space.
 */
@NullMarked
package io.ashlar.dataplane.message;

import org.jspecify.annotations.NullMarked;
