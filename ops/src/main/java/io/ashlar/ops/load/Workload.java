package io.ashlar.ops.load;

/**
 * A pattern of requests.
 *
 * @param random whether offsets are random or sequential
 * @param readPercent the share of reads; the other requests are writes
 * @param requestBytes the length of each request, and the alignment of its offset
 * @param depth the number of requests in flight, including flushes
 * @param writesPerFlush the number of writes after which a flush is sent, or 0 for no flushes
 */
public record Workload(
        boolean random, int readPercent, int requestBytes, int depth, int writesPerFlush) {}
