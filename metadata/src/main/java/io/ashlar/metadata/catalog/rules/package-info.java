/**
 * Checks and lookups that the planner, the applier and queries share: mirror placement, the rules
 * for granting leases, which servers have which master keys, and lookups across the tables.
 *
 * <p>The applier calls some of these checks. Their results for given tables must never change, or
 * metadata peers of different versions would diverge.
 */
@Internal
@NullMarked
package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
