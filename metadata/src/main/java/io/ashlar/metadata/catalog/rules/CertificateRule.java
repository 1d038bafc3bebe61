package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.ObjectNames;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.CertificateRow;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;

/** Decides whether a daemon's last report of its certificates still describes it. */
public final class CertificateRule {

    /** A daemon that has not reported for this long has stopped, or no longer uses TLS. */
    private static final long SILENCE_MILLIS = 3 * CertificateRow.REPORT_INTERVAL.toMillis();

    /** How long a daemon that an expiry has cut off is remembered. It may have been replaced. */
    private static final long CUT_OFF_MILLIS = Duration.ofDays(1).toMillis();

    private CertificateRule() {}

    /**
     * Whether the row is still valid. That of a server that is down stays valid until the server is
     * removed, and that of a metadata peer that an expiry has cut off until the peer is.
     */
    public static boolean applies(TablesView tables, LeaderView leader, CertificateRow row) {
        long silentSince = row.reportedAtMillis() + SILENCE_MILLIS;
        boolean cutOff = row.certificates().stream().anyMatch(one -> one.atMillis() < silentSince);
        boolean recent = leader.clockMillis() < silentSince + (cutOff ? CUT_OFF_MILLIS : 0);
        String name = row.daemon().name();
        return switch (row.daemon().kind()) {
            case SERVER ->
                    ObjectNames.isValid(name)
                            && tables.servers()
                                    .has(new ServerId(name), server -> recent || !server.alive());
            case METADATA ->
                    recent
                            || (cutOff
                                    && leader.peers().stream()
                                            .anyMatch(peer -> peer.startsWith(name + "@")));
            case RUNNER, API -> recent;
        };
    }
}
