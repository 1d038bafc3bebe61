/**
 * The jobs of the management API, which outlive the request that starts them, and the settings that
 * bound them.
 */
@NullMarked
package io.ashlar.ops.api.job;

import org.jspecify.annotations.NullMarked;
