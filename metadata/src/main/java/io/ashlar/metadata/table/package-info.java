/**
 * The declarations of the mapping tables ({@link io.ashlar.metadata.table.Schema}), the interfaces
 * for reading and writing them as sorted maps, and an implementation in memory.
 */
@NullMarked
package io.ashlar.metadata.table;

import org.jspecify.annotations.NullMarked;
