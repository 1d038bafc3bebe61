package io.ashlar.metadata.model;

/**
 * A record of the audit log.
 *
 * @param number rises by one with each record, from 1
 * @param atMillis the leader's clock, in ms since 1970
 */
public record AuditRow(long number, long atMillis, AuditEntry entry) {}
