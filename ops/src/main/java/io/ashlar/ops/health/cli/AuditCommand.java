package io.ashlar.ops.health.cli;

import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AuditFilter;
import io.ashlar.metadata.model.AuditRow;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.report.AuditReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar audit}: shows who did what. */
@Command(
        name = "audit",
        description =
                "Shows who changed what, and what was refused. In each filter, '*' matches any text.")
public final class AuditCommand implements Runnable {

    private static final int MAX_RECORDS = 100_000;

    private final Session session;

    @Option(names = "--actor", paramLabel = "NAME", description = "Selects a user, token or role.")
    private String actor = "";

    @Option(
            names = "--action",
            paramLabel = "ACTION",
            description = "Selects an action, such as 'backup.*'.")
    private String action = "";

    @Option(
            names = "--subject",
            paramLabel = "NAME",
            description = "Selects a volume or other subject.")
    private String subject = "";

    @Option(
            names = "--result",
            paramLabel = "RESULT",
            description = "Selects 'ok', or an error code such as DENIED.")
    private String result = "";

    @Option(
            names = "--before",
            paramLabel = "TIME",
            description = "Selects records before this time.")
    private Optional<Instant> before = Optional.empty();

    @Option(
            names = "--last",
            paramLabel = "N",
            defaultValue = "100",
            description = "Shows the newest N records (default: ${DEFAULT-VALUE}).")
    private int last;

    public AuditCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        if (last < 1 || last > MAX_RECORDS) {
            throw StorageException.invalid("--last must be from 1 to " + MAX_RECORDS);
        }
        AuditFilter filter = new AuditFilter(actor, action, subject, result);
        long end = before.map(Instant::toEpochMilli).orElse(Long.MAX_VALUE);
        List<AuditRow> rows = new ArrayList<>();
        Answer.AuditRows page = new Answer.AuditRows(List.of(), Long.MAX_VALUE, true);
        while (page.more() && rows.size() < last) {
            int count = before.isPresent() ? MAX_RECORDS : last - rows.size();
            page =
                    session.ask(
                            new Query.ReadAudit(page.next(), true, count, filter),
                            Answer.AuditRows.class);
            page.rows().stream()
                    .filter(row -> row.atMillis() < end)
                    .limit(last - rows.size())
                    .forEach(rows::add);
        }
        if (session.ask(new Query.ShowVersions(), Answer.Versions.class).clusterVersion()
                == ClusterVersion.V0_3_0) {
            session.remark(
                    "the audit log begins once the upgrade is finalized: see 'ashlar cluster finalize'");
        }
        session.print(
                new AuditReport(
                        rows.reversed().stream().map(AuditReport.AuditRecord::of).toList()));
    }
}
