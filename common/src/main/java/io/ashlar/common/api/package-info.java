/** Annotations that say which Java types later releases keep compatible. */
@NullMarked
package io.ashlar.common.api;

import org.jspecify.annotations.NullMarked;
