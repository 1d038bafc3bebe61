/**
 * Embeds Prometheus' JMX exporter in the daemon's process. Its output is the same as the Java
 * agent's, but an agent would prevent the JVM from using its start-up cache.
 */
@NullMarked
package io.ashlar.exporter;

import org.jspecify.annotations.NullMarked;
