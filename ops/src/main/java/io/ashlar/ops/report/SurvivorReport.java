package io.ashlar.ops.report;

/**
 * A stopped metadata peer that may go on without the others.
 *
 * @param term of the last entry of its log; of several survivors the highest knows most
 * @param index of that entry; decides among equal terms
 * @param alone whether it has been made the only one of its group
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
                                      + " with empty directories"
                                : "any later entries on the other peers would be lost; add"
                                      + " --accept-loss to proceed");
    }
}
