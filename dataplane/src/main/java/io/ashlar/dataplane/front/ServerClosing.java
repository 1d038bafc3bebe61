package io.ashlar.dataplane.front;

/** The event that every connection receives when the server shuts down. */
public enum ServerClosing {
    /** Finish the requests in flight, and start no more. */
    NOW
}
