package io.ashlar.dataplane.store.log.format;

/**
 * Identifies the mirror that a log record belongs to. The id alone is not enough: a mirror can be
 * dropped and created again with the same id, and the log can hold records of both.
 *
 * @param mirror the mirror's id
 * @param birth the number of the next log record at the time the mirror was created
 */
public record Owner(long mirror, long birth) {}
