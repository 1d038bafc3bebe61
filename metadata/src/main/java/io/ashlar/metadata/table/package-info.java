/**
 * The interfaces for reading and writing the mapping tables as sorted maps, and an implementation
 * in memory.
 */
@NullMarked
package io.ashlar.metadata.table;

import org.jspecify.annotations.NullMarked;
