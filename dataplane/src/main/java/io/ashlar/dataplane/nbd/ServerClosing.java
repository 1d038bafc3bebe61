package io.ashlar.dataplane.nbd;

/** The event that every connection receives when the server shuts down. */
enum ServerClosing {
    /** Finish the requests in flight, and start no more. */
    NOW
}
