/** Retry backoff and duration arithmetic. */
@NullMarked
package io.ashlar.common.time;

import org.jspecify.annotations.NullMarked;
