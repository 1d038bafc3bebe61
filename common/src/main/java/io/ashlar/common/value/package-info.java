/** Copies of records with some components changed. */
@NullMarked
package io.ashlar.common.value;

import org.jspecify.annotations.NullMarked;
