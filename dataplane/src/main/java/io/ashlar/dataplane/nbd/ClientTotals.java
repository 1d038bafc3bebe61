package io.ashlar.dataplane.nbd;

import io.ashlar.dataplane.front.ClientReading;

/**
 * The cumulative client I/O of one volume through this server.
 *
 * @param writes the number of writes, including trim and write-zeroes requests
 * @param seconds the sum of all request latencies
 */
public record ClientTotals(
        long reads, long writes, long flushes, long readBytes, long writtenBytes, double seconds) {

    static ClientTotals of(ClientReading clients) {
        return new ClientTotals(
                clients.read().count(),
                clients.write().count() + clients.zero().count(),
                clients.flush().count(),
                clients.readBytes(),
                clients.writeBytes(),
                clients.read().seconds()
                        + clients.write().seconds()
                        + clients.flush().seconds()
                        + clients.zero().seconds());
    }
}
