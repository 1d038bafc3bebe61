package io.ashlar.metadata.catalog.plan;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Plan.Answered;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.StorageQuotaRule;
import io.ashlar.metadata.catalog.rules.TokenRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.StorageQuota;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Validates the commands that create, renew or revoke an API token, and turns them into log events.
 */
final class TokenPlans {
    private static final Duration MAX_LIFETIME = Duration.ofDays(3650);
    private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");

    private TokenPlans() {}

    static Plan create(TablesView tables, LeaderView leader, Command.CreateToken c) {
        check(c);
        long now = leader.clockMillis();
        List<TokenRow> all = tables.tokens().rows();
        for (TokenRow row : all) {
            if (row.name().equals(c.name()) && row.hash().equals(c.hash())) {
                return new Answered(TokenRule.answer(tables, List.of(row), now));
            }
            if (row.name().equals(c.name())) {
                throw Refusal.alreadyExists(
                        "token '%s' exists; choose another name or revoke it first"
                                .formatted(c.name()));
            }
            if (row.hash().equals(c.hash())) {
                throw Refusal.invalid("another token has the same secret");
            }
        }
        if (all.size() >= TokenRow.MAX_TOKENS) {
            throw Refusal.invalid(
                    "a cluster has at most %s tokens, including expired ones: revoke one first"
                            .formatted(TokenRow.MAX_TOKENS));
        }
        TokenRow token =
                new TokenRow(
                                0,
                                c.name(),
                                c.hash(),
                                c.role(),
                                c.prefix(),
                                c.quota(),
                                now,
                                now + c.lifetime().toMillis(),
                                Optional.empty(),
                                0)
                        .withStorage(c.storage());
        StorageQuotaRule.checkNew(tables, leader, token);
        return new Proposed(new Event.TokenCreated(token));
    }

    private static void check(Command.CreateToken c) {
        StorageQuota storage = c.storage();
        VolumePlans.checkName("token", c.name());
        if (!HASH.matcher(c.hash()).matches()) {
            throw Refusal.invalid("a token's hash must be 64 lower-case hexadecimal digits");
        }
        Optional<String> remote = RemoteRow.ofTokenPrefix(c.prefix());
        if (remote.isPresent() != (c.role() == Role.REPLICATION)) {
            throw Refusal.invalid(
                    "the role replication needs --remote instead of --prefix, and no other role takes --remote");
        }
        if (remote.isPresent()) {
            VolumePlans.checkName("remote", remote.get());
        } else if (!c.prefix().isEmpty()) {
            VolumePlans.checkName("the prefix of a volume", c.prefix());
        }
        if (c.quota().bytes() < 0
                || c.quota().volumes() < 0
                || storage.storedBytes() < 0
                || storage.snapshots() < 0
                || storage.snapshotBytes() < 0) {
            throw Refusal.invalid("a quota cannot be negative");
        }
        if (c.role().includes(Role.OPERATOR)
                && !(c.prefix().isEmpty()
                        && c.quota().equals(Quota.NONE)
                        && storage.equals(StorageQuota.NONE))) {
            throw Refusal.invalid(
                    "an admin or operator token cannot have a prefix or a quota: use the role volumes");
        }
        if (c.lifetime().compareTo(MAX_LIFETIME) > 0 || !c.lifetime().isPositive()) {
            throw Refusal.invalid(
                    "a token must expire in the future, within %s days"
                            .formatted(MAX_LIFETIME.toDays()));
        }
    }

    static Plan renew(TablesView tables, LeaderView leader, Command.RenewToken c) {
        TokenRow token = named(tables, c.name());
        long now = leader.clockMillis();
        return c.force() || token.renewalDue(now)
                ? new Proposed(new Event.TokenRenewed(token.id(), now))
                : new Answered(TokenRule.answer(tables, List.of(token), now));
    }

    static Plan revoke(TablesView tables, Command.RevokeToken c) {
        return new Proposed(new Event.TokenRevoked(named(tables, c.name()).id()));
    }

    private static TokenRow named(TablesView tables, String name) {
        return tables.tokens().rows().stream()
                .filter(row -> row.name().equals(name))
                .findFirst()
                .orElseThrow(() -> Refusal.notFound("no token '" + name + "'"));
    }
}
