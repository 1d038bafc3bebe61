/**
 * Applies committed events to the mapping tables, on every metadata peer.
 *
 * <p>Each class checks the preconditions of its events and then writes rows. The result must be the
 * same on every peer and in every version, so this package makes no policy decisions.
 */
@NullMarked
package io.ashlar.metadata.catalog.apply;

import org.jspecify.annotations.NullMarked;
