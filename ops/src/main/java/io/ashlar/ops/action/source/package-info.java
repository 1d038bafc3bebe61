/**
 * The operations on volumes with an external source: the live import, the start of a copy, and
 * changes of its source. The instant restore is in {@code action.backup}.
 */
@NullMarked
package io.ashlar.ops.action.source;

import org.jspecify.annotations.NullMarked;
