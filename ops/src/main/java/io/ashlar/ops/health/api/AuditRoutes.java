package io.ashlar.ops.health.api;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AuditFilter;
import io.ashlar.ops.api.route.Access;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.Page;
import io.ashlar.ops.api.route.Paging;
import io.ashlar.ops.api.route.Parameter;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.report.AuditReport.AuditRecord;
import java.util.List;

/** The route of the audit log. */
public final class AuditRoutes {

    private static final Parameter ACTOR =
            Parameter.text("actor", "Selects a user, token or role.");
    private static final Parameter ACTION =
            Parameter.text("action", "Selects an action, such as `backup.*`.");
    private static final Parameter SUBJECT =
            Parameter.text("subject", "Selects a volume or other subject.");
    private static final Parameter RESULT =
            Parameter.text("result", "Selects `ok`, or an error code.");

    private AuditRoutes() {}

    public static List<Route> routes() {
        return List.of(
                Route.of(
                                "GET /v1/audit",
                                "listAuditRecords",
                                Access.READ_CLUSTER,
                                "Lists the audit log, newest first. In each filter, `*` matches any text.")
                        .with(ACTOR, ACTION, SUBJECT, RESULT)
                        .lists(AuditRecord.class, AuditRoutes::list));
    }

    private static Page<AuditRecord> list(Call call) {
        Paging paging = call.paging();
        Query query =
                new Query.ReadAudit(
                        paging.after().isEmpty() ? Long.MAX_VALUE : paging.afterNumber(),
                        true,
                        paging.limit(),
                        new AuditFilter(
                                call.text(ACTOR).orElse(""),
                                call.text(ACTION).orElse(""),
                                call.text(SUBJECT).orElse(""),
                                call.text(RESULT).orElse("")));
        Answer.AuditRows page = call.cluster().ask(query, Answer.AuditRows.class);
        return Paging.page(
                page.rows().stream().map(AuditRecord::of).toList(),
                page.more() ? Paging.key(page.next()) : "");
    }
}
