/**
 * Checks and lookups that are used to validate commands, to apply events and to answer queries:
 * mirror placement, the rules for granting leases, which servers have which master keys, and
 * lookups across the tables.
 *
 * <p>Some of these checks run when an event is applied. A later version must never change their
 * results, or metadata peers of different versions would diverge.
 */
@NullMarked
package io.ashlar.metadata.catalog.rules;

import org.jspecify.annotations.NullMarked;
