package io.ashlar.dataplane.front;

import io.ashlar.common.metrics.Latency;
import io.ashlar.common.metrics.Meaning;

/** The metrics of the clients that use one volume through this server. */
public record ClientReading(
        @Meaning("Connections that have the volume open.") int connections,
        @Meaning("Bytes that clients read.") long readBytes,
        @Meaning("Bytes that clients wrote.") long writeBytes,
        @Meaning("Requests that failed; the client got an error.") long failures,
        @Meaning("How long clients waited for each read.") Latency.Counted read,
        @Meaning("How long clients waited for each write.") Latency.Counted write,
        @Meaning("How long clients waited for each flush.") Latency.Counted flush,
        @Meaning("How long clients waited for each trim or write of zeros.")
                Latency.Counted zero) {}
