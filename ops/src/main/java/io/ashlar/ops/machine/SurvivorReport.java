package io.ashlar.ops.machine;

import io.ashlar.ops.report.Report;

/**
 * The state of a stopped metadata peer, as {@code ashlar metadata override} prints it. After a
 * majority of the peers is lost, that command makes one surviving peer the only member of the
 * group.
 *
 * @param term the term of its last log entry; the surviving peer with the highest term is the most
 *     up to date
 * @param index the index of its last log entry, which breaks ties between equal terms
 * @param alone whether it has been made the only member of its group
 */
public record SurvivorReport(String id, String address, long term, long index, boolean alone)
        implements Report {

    @Override
    public String text() {
        return "metadata peer %s at %s: its log ends with term %d, index %d%n%s"
                .formatted(
                        id,
                        address,
                        term,
                        index,
                        alone
                                ? "it is now the only member: start it, then start the other peers"
                                        + " with empty directories; check 'ashlar token list', because the latest revocations may be lost"
                                : "any later entries on the other peers would be lost; add"
                                        + " --accept-loss to proceed");
    }
}
