package io.ashlar.metadata.catalog.health;

import io.ashlar.common.config.CertificateExpiry;
import io.ashlar.metadata.catalog.rules.CertificateRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.MachineRule;
import io.ashlar.metadata.catalog.rules.Names;
import io.ashlar.metadata.model.CertificateRow;
import io.ashlar.metadata.model.DaemonName;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes the certificates that daemons use, and that expire soon or have expired. */
final class CertificateProblems {

    /** The most daemons that are named for one CA certificate. */
    private static final int MAX_NAMED = 5;

    private CertificateProblems() {}

    /** Returns a problem for each daemon's own certificate, and one for each CA certificate. */
    static List<Problem> find(TablesView tables, LeaderView leader) {
        long now = leader.clockMillis();
        List<Problem> problems = new ArrayList<>();
        Map<CertificateExpiry, List<DaemonName>> authorities = new LinkedHashMap<>();
        for (CertificateRow row : tables.table(Schema.CERTIFICATES).rows()) {
            if (!CertificateRule.applies(tables, leader, row)) {
                continue;
            }
            for (CertificateExpiry one : row.certificates()) {
                if (one.authority()) {
                    authorities.computeIfAbsent(one, _ -> new ArrayList<>()).add(row.daemon());
                } else {
                    problems.add(own(row.daemon(), one, now, MachineRule.list(tables).isPresent()));
                }
            }
        }
        authorities.forEach((one, daemons) -> problems.add(authority(one, daemons, now)));
        return problems;
    }

    private static Problem own(
            DaemonName daemon, CertificateExpiry one, long now, boolean builtIn) {
        boolean expired = one.atMillis() < now;
        return kind(one, now)
                .of(
                        daemon.kind() == DaemonName.Kind.SERVER
                                ? daemon.name()
                                : daemon.unit() + ":" + daemon.name(),
                        "the certificate %s of %s %s%s: %sreplace it and its key, then send the daemon SIGHUP, or run 'systemctl reload-or-restart %s' on its machine"
                                .formatted(
                                        one.file(),
                                        daemon,
                                        when(one, now),
                                        expired ? ", so new connections fail" : "",
                                        builtIn
                                                ? "if it is of the built-in authority, 'systemctl status ashlar-agent' shows why it was not renewed; otherwise "
                                                : "",
                                        daemon.unit()))
                .since(one.atMillis(), now);
    }

    private static Problem authority(CertificateExpiry one, List<DaemonName> daemons, long now) {
        return kind(one, now)
                .of(
                        one.file(),
                        "the CA certificate in %s %s: replace it, then send SIGHUP to each daemon that still uses it (%s)"
                                .formatted(
                                        one.file(),
                                        when(one, now),
                                        Names.first(daemons, MAX_NAMED)))
                .since(one.atMillis(), now);
    }

    private static ProblemKind kind(CertificateExpiry one, long now) {
        return one.atMillis() < now
                ? ProblemKind.CERTIFICATE_EXPIRED
                : ProblemKind.CERTIFICATE_EXPIRING;
    }

    private static String when(CertificateExpiry one, long now) {
        return (one.atMillis() < now ? "expired at " : "expires at ")
                + Problems.utc(one.atMillis());
    }
}
