package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.config.CertificateExpiry;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.CertificateRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.CertificateRow;
import io.ashlar.metadata.model.DaemonName;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TableView;
import io.ashlar.metadata.table.TablesView;
import java.util.List;

/** Plans the daemons' reports of their certificates. While none expires soon, nothing is logged. */
final class CertificatePlans {
    private CertificatePlans() {}

    static Plan report(TablesView tables, LeaderView leader, Command.ReportCertificates c) {
        long now = leader.clockMillis();
        List<CertificateExpiry> due =
                c.certificates().stream().filter(one -> one.due(now)).toList();
        TableView<String, CertificateRow> rows = tables.table(Schema.CERTIFICATES);
        if (due.isEmpty() && rows.get(c.daemon().key()).isEmpty()) {
            return Plan.DONE;
        }
        List<DaemonName> obsolete =
                rows.rows().stream()
                        .filter(row -> !CertificateRule.applies(tables, leader, row))
                        .map(CertificateRow::daemon)
                        .toList();
        return new Plan.Proposed(
                new Event.CertificatesReported(new CertificateRow(c.daemon(), due, now), obsolete));
    }
}
