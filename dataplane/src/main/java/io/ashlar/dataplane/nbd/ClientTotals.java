package io.ashlar.dataplane.nbd;

/**
 * The cumulative client I/O of one volume through this server.
 *
 * @param writes the number of writes, including trim and write-zeroes requests
 * @param seconds the sum of all request latencies
 */
public record ClientTotals(
        long reads, long writes, long flushes, long readBytes, long writtenBytes, double seconds) {}
