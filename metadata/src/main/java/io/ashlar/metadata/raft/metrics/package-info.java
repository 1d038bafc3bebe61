/**
 * The metrics that a metadata peer exports about itself and, while it is the leader, about the
 * cluster. Each record is one sample. Its components determine the metric names, which are a stable
 * interface. A background thread takes the samples, so a scrape never waits for the tables.
 */
@NullMarked
package io.ashlar.metadata.raft.metrics;

import org.jspecify.annotations.NullMarked;
