package io.ashlar.metadata.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.ProcessRole;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.catalog.audit.AuditedPlan;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.AuditEntry;
import io.ashlar.metadata.model.Caller;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tries a sample of every command and query with every role, and compares the results with the
 * documented table.
 */
class RightsTableTest {

    private static final Path PAGE = Path.of("../ops/docs/internals/rights.md");

    private final Catalog catalog = new Catalog(new ClusterId(new UUID(1, 2)));

    private static String row(Object request, Predicate<Caller> allowed) {
        StringBuilder row = new StringBuilder();
        for (ProcessRole role : ProcessRole.values()) {
            boolean stated =
                    allowed.test(Caller.of("", Optional.of(role), "", Optional.empty(), ""));
            for (ProcessRole claim : ProcessRole.values()) {
                // Stating another role adds nothing to that of the certificate.
                assertTrue(
                        stated
                                || !allowed.test(
                                        Caller.of(
                                                "root",
                                                Optional.of(claim),
                                                "a",
                                                Optional.of(role),
                                                "")),
                        request::toString);
            }
            assertEquals(
                    stated,
                    allowed.test(Caller.of("root", Optional.empty(), "a", Optional.of(role), "")),
                    request::toString);
            row.append(stated ? (row.isEmpty() ? "" : ", ") + role : "");
        }
        assertTrue(
                allowed.test(Caller.of("root", Optional.empty(), "", Optional.empty(), "")),
                request::toString);
        return row.isEmpty() ? "none" : row.toString();
    }

    private boolean allows(Caller caller, Command command) {
        return !(AuditedPlan.of(
                                        catalog.tables(),
                                        LeaderView.of(Map.of(), Set.of(), Map.of(), 0),
                                        caller,
                                        command)
                                .plan()
                        instanceof Plan.Answered(Answer.Rejected refused)
                && refused.code() == ErrorCode.DENIED
                && refused.message().startsWith("the role "));
    }

    @Test
    void thePageHasTheRightsOfEveryRole() throws IOException {
        Map<String, Set<String>> requests = new TreeMap<>();
        Command attachment =
                new Command.RecordAudit(
                        List.of(AuditEntry.refusedAttachment(Optional.empty(), "", "db")));
        for (Command command :
                Stream.concat(Samples.commands().stream(), Stream.of(attachment)).toList()) {
            if (!(command instanceof Command.IfMatch)) {
                requests.computeIfAbsent(
                                row(command, caller -> allows(caller, command)),
                                _ -> new TreeSet<>())
                        .add(name(command));
            }
        }
        for (Ask ask :
                Stream.concat(
                                Samples.asks().stream(),
                                Stream.of(new Ask.Of(new Query.ShowSpace(new ServerId("a")))))
                        .toList()) {
            if (ask instanceof Ask.Of(Query query)) {
                requests.computeIfAbsent(
                                row(query, caller -> AuditedPlan.denial(caller, query).isEmpty()),
                                _ -> new TreeSet<>())
                        .add(name(query));
            }
        }
        String table =
                "| roles | requests |\n|---|---|\n"
                        + requests.entrySet().stream()
                                .map(row ->
                                        "| %s | %s |\n"
                                                .formatted(
                                                        row.getKey(),
                                                        String.join(", ", row.getValue())))
                                .collect(Collectors.joining());
        String page = Files.readString(PAGE);
        if (Boolean.getBoolean("ashlar.update")) {
            page = page.substring(0, page.indexOf("| roles | requests |")) + table;
            Files.writeString(PAGE, page);
        }
        assertEquals(
                table,
                page.substring(page.indexOf("| roles | requests |")),
                "review the change, and run this test with -Dashlar.update=true");
    }

    private static String name(Object request) {
        return "`" + request.getClass().getSimpleName() + "`";
    }
}
