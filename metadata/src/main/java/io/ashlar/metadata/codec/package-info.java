/**
 * Converts between this module's records and their protobuf form, which the log, the tables and the
 * network use. Bytes that any earlier version wrote stay readable. A kind of message that only a
 * later version knows is refused, never skipped.
 */
@NullMarked
package io.ashlar.metadata.codec;

import org.jspecify.annotations.NullMarked;
