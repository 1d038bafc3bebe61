package io.ashlar.metadata.model;

import io.ashlar.common.id.ServerId;
import java.util.List;

/**
 * What a server has measured of its links and its processors (failure-detection.md). The histories
 * are those of {@link ProbeWindows}.
 *
 * @param delayMicros how long its threads waited for a processor, as a mean for each window, newest
 *     first
 * @param processorBusy the windows in which the process itself used much processor time
 * @param networkBusy the windows in which its links carried much data
 */
public record ProbeReport(
        List<Link> links, List<Integer> delayMicros, int processorBusy, int networkBusy) {

    /** The size of the large probes. */
    public static final int PROBE_BYTES = 256 << 10;

    /** The report of a server that has measured nothing. */
    public static final ProbeReport NONE = new ProbeReport(List.of(), List.of(), 0, 0);

    /**
     * The probes of one other server.
     *
     * @param nonce the id of that server's process
     * @param answered the windows in which it answered a probe
     * @param broken the windows in which the connection broke
     * @param stalled the windows in which it answered small probes, but no large ones
     * @param lossy the windows in which a small probe waited for a retransmission timeout
     * @param slow the windows in which even the fastest large probe was slow
     * @param transferMicros the transfer time that the fastest large probe had or exceeded in
     *     {@link ProbeWindows#PERSISTENT} windows; 0 if there are fewer
     */
    public record Link(
            ServerId server,
            long nonce,
            int answered,
            int broken,
            int stalled,
            int lossy,
            int slow,
            int transferMicros) {}

    /** Copies the lists. */
    public ProbeReport {
        links = List.copyOf(links);
        delayMicros = List.copyOf(delayMicros);
    }
}
