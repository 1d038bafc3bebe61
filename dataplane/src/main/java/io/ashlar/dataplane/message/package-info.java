/**
 * The messages that storage servers exchange: between coordinators and mirrors, and between
 * forwarding servers and lease holders. They are plain values; the {@code net} package encodes
 * them.
 *
 * <p>Some type and field names differ from the terms in protocol.md:
 *
 * <ul>
 *   <li>A "promise" is a read lease.
 *   <li>A "cut" is a snapshot point, the place in an extent's write history at which a snapshot was
 *       taken.
 *   <li>A "survey" is a block status query.
 *   <li>"Room" is free space.
 * </ul>
 */
@NullMarked
package io.ashlar.dataplane.message;

import org.jspecify.annotations.NullMarked;
