/**
 * Converts between this module's records and their protobuf form, which the log, the tables and the
 * network use. Bytes that any earlier version wrote stay readable. A message of a kind that only a
 * later version knows causes an error, and is never silently skipped.
 *
 * <p>{@code RecordMapper} converts a record by the names of its components, so a new command,
 * event, query, answer or row needs only its protobuf message.
 */
@NullMarked
package io.ashlar.metadata.codec;

import org.jspecify.annotations.NullMarked;
