/**
 * Embeds Prometheus' JMX exporter in the daemon's process. It is embedded as a library and not run
 * as a Java agent, because an agent would prevent the JVM from using its AOT cache. The output is
 * the same.
 */
@NullMarked
package io.ashlar.exporter;

import org.jspecify.annotations.NullMarked;
