package io.ashlar.metadata.catalog.audit;

import io.ashlar.common.config.ProcessRole;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.AuditEntry;
import io.ashlar.metadata.model.AuditEntry.Kind;
import io.ashlar.metadata.model.Caller;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The plan of a command from a known caller.
 *
 * @param entries what the audit log gets: with the event if there is one, and otherwise for a
 *     refusal
 */
public record AuditedPlan(Plan plan, List<AuditEntry> entries) {

    /** Checks the caller's rights, and plans the command. */
    public static AuditedPlan of(
            TablesView tables, LeaderView leader, Caller sender, Command command) {
        CommandRule rule = CommandRules.of(tables, command);
        Caller caller = behind(tables, sender, command);
        Plan plan =
                refusal(tables, leader, caller, rule, command)
                        .<Plan>map(Plan.Answered::new)
                        .orElseGet(() -> Planner.plan(tables, leader, command));
        // Release 0.3.0 would ignore the records, and can return until the upgrade is finalized.
        boolean recording =
                tables.version() != ClusterVersion.V0_3_0
                        || command instanceof Command.FinalizeUpgrade;
        return new AuditedPlan(
                plan, recording ? entries(caller, rule, inner(command), plan) : List.of());
    }

    /** Returns the entry for a query that the caller may not send. */
    public static Optional<AuditEntry> denial(Caller caller, Query query) {
        String name = query.getClass().getSimpleName();
        return denial(caller, QueryRules.processes(query), name)
                .map(why ->
                        AuditEntry.refusal(
                                caller.actor(),
                                caller.source(),
                                "query",
                                name,
                                ErrorCode.DENIED,
                                why));
    }

    private static Optional<String> denial(
            Caller caller, Set<ProcessRole> allowed, String request) {
        return caller.roles().stream()
                .sorted()
                .filter(role -> !allowed.contains(role))
                .findFirst()
                .map(role -> "the role %s does not allow the request %s".formatted(role, request));
    }

    private static Optional<Answer> refusal(
            TablesView tables,
            LeaderView leader,
            Caller caller,
            CommandRule rule,
            Command command) {
        if (inner(command) instanceof Command.RecordAudit c
                && c.entries().size() > Command.RecordAudit.MAX_ENTRIES) {
            return Optional.of(
                    new Answer.Rejected(ErrorCode.INVALID, "a report has too many entries"));
        }
        if (rule.isRecorded()
                && caller.actor().startsWith(Caller.TOKEN)
                && AuditLog.changesToday(tables, caller.actor(), leader.clockMillis())
                        >= AuditLog.MAX_DAILY_CHANGES) {
            return Optional.of(
                    new Answer.Rejected(
                            ErrorCode.OVER_QUOTA,
                            "a token can make %s changes in a day (UTC)"
                                    .formatted(AuditLog.MAX_DAILY_CHANGES)));
        }
        return denial(caller, rule.processes(), inner(command).getClass().getSimpleName())
                .map(why -> new Answer.Rejected(ErrorCode.DENIED, why));
    }

    private static List<AuditEntry> entries(
            Caller caller, CommandRule rule, Command command, Plan plan) {
        return switch (plan) {
            case Plan.Proposed _ when command instanceof Command.RecordAudit c -> c.entries();
            // This only stores the receipt of a request that has changed nothing.
            case Plan.Proposed(Event event)
                    when event.unwrapped() instanceof Event.RequestRecorded
                            && !(command instanceof Command.RecordAction) ->
                    List.of();
            case Plan.Proposed _ ->
                    rule.isRecorded() ? List.of(change(caller, rule, command)) : List.of();
            case Plan.Answered(Answer.Rejected refused)
                    when refused.code() == ErrorCode.DENIED
                            || (rule.isRecorded() && refused.code() != ErrorCode.UNAVAILABLE) ->
                    List.of(
                            AuditEntry.refusal(
                                    caller.actor(),
                                    caller.source(),
                                    rule.isRecorded() ? rule.action() : "command",
                                    rule.isRecorded()
                                            ? rule.subject()
                                            : command.getClass().getSimpleName(),
                                    refused.code(),
                                    refused.message()));
            case Plan.Answered _ -> List.of();
        };
    }

    private static AuditEntry change(Caller caller, CommandRule rule, Command command) {
        boolean routine = rule.frequent() && caller.isAutomatic();
        return new AuditEntry(
                routine ? Kind.ROUTINE : Kind.CHANGE,
                routine && caller.equals(Caller.LEADER) ? Caller.SCHEDULE : caller.actor(),
                caller.source(),
                rule.action(),
                rule.subject(),
                command instanceof Command.RecordAction c
                        ? c.failure().map(ErrorCode::name).orElse(AuditEntry.OK)
                        : AuditEntry.OK,
                rule.detail(),
                1);
    }

    /** Returns the holder of the token with which a command was sent, or else the sender. */
    private static Caller behind(TablesView tables, Caller sender, Command command) {
        return switch (command) {
            case Command.IfMatch c -> behind(tables, sender, c.command());
            case Command.OnBehalf c when sender.roles().isEmpty() ->
                    new Caller(
                            Caller.TOKEN
                                    + tables.tokens()
                                            .get(c.token())
                                            .map(TokenRow::name)
                                            .orElse("#" + c.token()),
                            c.source().isEmpty() ? sender.source() : c.source(),
                            Set.of());
            default -> sender;
        };
    }

    private static Command inner(Command command) {
        return switch (command) {
            case Command.IfMatch c -> inner(c.command());
            case Command.OnBehalf c -> inner(c.command());
            default -> command;
        };
    }
}
