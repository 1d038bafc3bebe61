/**
 * File operations that the JDK lacks: durable replacement, recursive deletion, and readable errors
 * for directories.
 */
@NullMarked
package io.ashlar.common.file;

import org.jspecify.annotations.NullMarked;
