/**
 * Collects metrics in one Dropwizard registry per process, and exports them through JMX under the
 * domain {@code ashlar}.
 */
@NullMarked
package io.ashlar.common.metrics;

import org.jspecify.annotations.NullMarked;
