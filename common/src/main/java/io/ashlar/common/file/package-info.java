/**
 * File operations that the JDK lacks: durable replacement, recursive deletion, readable errors for
 * directories, and calls of the C library.
 */
@NullMarked
package io.ashlar.common.file;

import org.jspecify.annotations.NullMarked;
