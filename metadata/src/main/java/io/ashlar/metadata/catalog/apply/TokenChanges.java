package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.catalog.apply.Outcome.Applied;
import io.ashlar.metadata.catalog.apply.Outcome.Stale;
import io.ashlar.metadata.catalog.rules.OperationRule;
import io.ashlar.metadata.catalog.rules.QuotaRule;
import io.ashlar.metadata.catalog.rules.RequestResults;
import io.ashlar.metadata.catalog.rules.StorageQuotaRule;
import io.ashlar.metadata.catalog.rules.TokenRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Receipt;
import io.ashlar.metadata.model.TokenKey;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Applies the events that create, renew or revoke an API token, and the changes made with a token.
 */
final class TokenChanges {
    private TokenChanges() {}

    static Outcome created(Tables tables, Event.TokenCreated e) {
        List<TokenRow> all = tables.tokens().rows();
        if (all.size() >= TokenRow.MAX_TOKENS
                || all.stream()
                        .anyMatch(row ->
                                row.name().equals(e.token().name())
                                        || row.hash().equals(e.token().hash()))) {
            return new Stale("another token was created meanwhile");
        }
        TokenRow token = e.token().withId(VolumeChanges.allocateId(tables));
        tables.put(Schema.TOKENS, token.id(), token);
        if (token.metered()) {
            QuotaRule.meter(tables, token.prefix());
        }
        return new Applied(TokenRule.answer(tables, List.of(token), token.createdAtMillis()));
    }

    static Outcome renewed(Tables tables, Event.TokenRenewed e) {
        Optional<TokenRow> token =
                tables.tokens().get(e.token()).map(row -> row.renewedAt(e.atMillis()));
        if (token.isEmpty()) {
            return new Stale("token " + e.token() + " is gone");
        }
        tables.put(Schema.TOKENS, e.token(), token.get());
        return new Applied(TokenRule.answer(tables, List.of(token.get()), e.atMillis()));
    }

    static Outcome revoked(Tables tables, Event.TokenRevoked e) {
        Optional<TokenRow> token = tables.tokens().get(e.token());
        if (token.isEmpty()) {
            return new Stale("token " + e.token() + " is gone");
        }
        tables.remove(Schema.TOKENS, e.token());
        String prefix = token.get().prefix();
        if (tables.tokens().rows().stream()
                .noneMatch(row -> row.metered() && row.prefix().equals(prefix))) {
            tables.remove(Schema.PREFIX_USAGE, prefix);
        }
        OperationChanges.forget(tables, e.token());
        Receipts.sweep(tables);
        return Outcome.DONE;
    }

    /**
     * Checks the token's preconditions, and then runs {@code change}, which applies the inner
     * event.
     */
    static Outcome delegated(Tables tables, Event.Delegated e, Supplier<Outcome> change) {
        if (tables.tokens().get(e.token()).filter(token -> allows(tables, token, e)).isEmpty()) {
            return new Stale("token " + e.token() + " no longer allows the change, or has made it");
        }
        Outcome result = change.get();
        if (result instanceof Applied(Answer answer)) {
            e.key()
                    .ifPresent(key ->
                            Receipts.add(
                                    tables,
                                    new TokenKey(e.token(), key.id()),
                                    new Receipt(
                                            key.fingerprint(),
                                            e.atMillis(),
                                            RequestResults.of(answer))));
        }
        return result;
    }

    private static boolean allows(Tables tables, TokenRow token, Event.Delegated e) {
        return e.key()
                        .flatMap(key ->
                                tables.table(Schema.RECEIPTS)
                                        .get(new TokenKey(token.id(), key.id())))
                        .isEmpty()
                && e.attempt()
                        .map(attempt -> OperationRule.mayWork(tables, attempt, e.atMillis()))
                        .orElse(true)
                && e.volumes().stream().allMatch(volume -> TokenRule.covers(tables, token, volume))
                && QuotaRule.excess(tables, token, e.change()).isEmpty()
                && !StorageQuotaRule.exceededWhenApplied(tables, token, e.change());
    }

    static Outcome recorded(Tables tables, Event.RequestRecorded e) {
        return RequestResults.answer(tables, e.result())
                .<Outcome>map(Applied::new)
                .orElseGet(() -> new Stale("the object of a request was deleted meanwhile"));
    }
}
