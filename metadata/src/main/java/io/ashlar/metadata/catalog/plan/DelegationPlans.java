package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Plan.Answered;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.OperationRule;
import io.ashlar.metadata.catalog.rules.ProtectionRule;
import io.ashlar.metadata.catalog.rules.QuotaRule;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.RequestResults;
import io.ashlar.metadata.catalog.rules.StorageQuotaRule;
import io.ashlar.metadata.catalog.rules.TokenRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.OperationAttempt;
import io.ashlar.metadata.model.Receipt;
import io.ashlar.metadata.model.RequestKey;
import io.ashlar.metadata.model.RequestResult;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.TokenKey;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.Utf8;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Validates a command that is sent with an API token, and wraps its event so that the token's
 * rights are checked again when it is applied.
 */
final class DelegationPlans {
    private static final int MAX_TEXT = 500;

    private final TablesView tables;
    private final TokenRow token;
    private final Command.OnBehalf request;
    private final LeaderView leader;
    private final long nowMillis;

    private DelegationPlans(
            TablesView tables, TokenRow token, Command.OnBehalf request, LeaderView leader) {
        this.tables = tables;
        this.token = token;
        this.request = request;
        this.leader = leader;
        this.nowMillis = leader.clockMillis();
    }

    /** Plans a command. {@code planner} plans the inner command as if it had no token. */
    static Plan plan(
            TablesView tables,
            LeaderView leader,
            Command.OnBehalf c,
            Function<Command, Plan> planner) {
        TokenRow token =
                tables.tokens()
                        .get(c.token())
                        .filter(row -> !row.expired(leader.clockMillis()))
                        .orElseThrow(() ->
                                new Refusal(
                                        ErrorCode.DENIED, "the token was revoked or has expired"));
        return new DelegationPlans(tables, token, c, leader).plan(planner);
    }

    private Plan plan(Function<Command, Plan> planner) {
        CommandScope scope = CommandScope.of(tables, request.command());
        checkRole(scope.role());
        request.attempt().ifPresent(this::checkAttempt);
        Optional<Answer> repeated = key().flatMap(this::repeated);
        if (repeated.isPresent()) {
            return new Answered(repeated.get());
        }
        if (!scope.names().stream().allMatch(token::covers)) {
            throw outsidePrefix();
        }
        if (request.command() instanceof Command.CancelOperation c) {
            OperationPlans.checkMayCancel(tables, token, c);
        }
        ProtectionRule.check(tables, token, request.command());
        SelectorPlans.checkKeepsBackups(tables, token, request.command());
        Plan inner =
                switch (request.command()) {
                    case Command.RecordRequest c -> record(c);
                    case Command.StartOperation c -> {
                        checkVolumeName(c.volume());
                        yield OperationPlans.start(tables, token, c, nowMillis);
                    }
                    default -> planner.apply(request.command());
                };
        return switch (inner) {
            case Proposed(Event change) -> {
                checkKeepsData(change);
                Refusal.throwIfPresent(
                        ErrorCode.OVER_QUOTA, QuotaRule.excess(tables, token, change));
                StorageQuotaRule.check(tables, leader, token, change);
                yield wrap(scope, scope.text(), change);
            }
            case Answered(Answer answer) -> {
                checkInsidePrefix(answer);
                // A request that changed nothing needs a receipt too: repeated later, it might.
                yield key().isEmpty() || answer instanceof Answer.Rejected
                        ? inner
                        : wrap(scope, "", new Event.RequestRecorded(RequestResults.of(answer)));
            }
        };
    }

    private Optional<RequestKey> key() {
        return request.key().filter(_ -> !(request.command() instanceof Command.StartOperation));
    }

    private Plan wrap(CommandScope scope, String text, Event change) {
        List<VolumeId> volumes =
                token.prefix().isEmpty()
                        ? List.of()
                        : Views.ids(tables, scope.names()).stream().distinct().toList();
        return new Proposed(
                new Event.Delegated(
                        token.id(),
                        key(),
                        request.attempt(),
                        nowMillis,
                        volumes,
                        scope.volume(),
                        text,
                        change));
    }

    private void checkRole(Role needed) {
        if (!token.role().includes(needed)) {
            throw new Refusal(
                    ErrorCode.DENIED,
                    "token '%s' has the role %s, and this request needs the role %s"
                            .formatted(token.name(), token.role().word(), needed.word()));
        }
    }

    private void checkKeepsData(Event change) {
        Optional<String> what = DeletionRule.needsAdministrator(tables, change);
        if (what.isPresent() && token.role() != Role.ADMIN) {
            throw new Refusal(
                    ErrorCode.DENIED,
                    "token '%s' has the role %s, and only an administrator may %s"
                            .formatted(token.name(), token.role().word(), what.get()));
        }
    }

    private void checkAttempt(OperationAttempt attempt) {
        if (!OperationRule.mayWork(tables, attempt, nowMillis)
                || OperationRule.find(tables, attempt.operation())
                        .filter(found -> found.row().token() == token.id())
                        .isEmpty()) {
            throw OperationPlans.fenced(attempt);
        }
    }

    /** Returns the answer to a request that has a receipt. */
    private Optional<Answer> repeated(RequestKey key) {
        Optional<Receipt> receipt =
                tables.table(Schema.RECEIPTS).get(new TokenKey(token.id(), key.id()));
        if (receipt.isEmpty()) {
            return Optional.empty();
        }
        if (receipt.get().fingerprint() != key.fingerprint()) {
            throw reusedKey();
        }
        Answer answer =
                RequestResults.answer(tables, receipt.get().result())
                        .orElseThrow(() ->
                                Refusal.conflict(
                                        "this request was accepted earlier, but what it created has failed or was deleted since"));
        checkInsidePrefix(answer);
        return Optional.of(answer);
    }

    static Refusal reusedKey() {
        return Refusal.invalid("this idempotency key was used for a different request");
    }

    /**
     * The answer to a repetition may show a volume that has left the prefix, or was never in it.
     */
    private void checkInsidePrefix(Answer answer) {
        if (!RequestResults.volumes(answer).stream()
                .allMatch(volume -> TokenRule.covers(tables, token, volume))) {
            throw outsidePrefix();
        }
    }

    private Refusal outsidePrefix() {
        return new Refusal(
                ErrorCode.DENIED,
                "token '%s' may use only volumes whose names begin with '%s'"
                        .formatted(token.name(), token.prefix()));
    }

    private static Plan record(Command.RecordRequest c) {
        checkVolumeName(c.volume());
        if (c.text().isBlank() || c.text().length() > MAX_TEXT || !Utf8.isOneLine(c.text())) {
            throw Refusal.invalid(
                    "an event's text must be one line of 1 to %s characters".formatted(MAX_TEXT));
        }
        return new Proposed(new Event.RequestRecorded(RequestResult.DONE));
    }

    private static void checkVolumeName(String name) {
        if (!name.isEmpty()) {
            VolumePlans.checkName("volume", name);
        }
    }
}
