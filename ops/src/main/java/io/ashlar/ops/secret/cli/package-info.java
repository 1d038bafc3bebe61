/** The command {@code ashlar secret}. */
@NullMarked
package io.ashlar.ops.secret.cli;

import org.jspecify.annotations.NullMarked;
