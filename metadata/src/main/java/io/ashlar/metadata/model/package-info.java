/**
 * The rows of the mapping tables, as immutable values. This package uses no I/O, clock or
 * third-party library. Labels such as P5 and H13 refer to the guarantees and hazards in
 * protocol.md.
 */
@NullMarked
package io.ashlar.metadata.model;

import org.jspecify.annotations.NullMarked;
