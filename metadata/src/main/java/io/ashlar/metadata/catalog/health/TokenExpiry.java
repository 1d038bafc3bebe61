package io.ashlar.metadata.catalog.health;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.ObjectNames;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** Describes the API tokens that expire soon, or have just expired. */
final class TokenExpiry {

    /** A token with at most this lifetime is meant to expire, and causes no warning. */
    private static final long SHORT_LIVED_MILLIS = Duration.ofDays(7).toMillis();

    /**
     * The warning begins this long before the expiry, but not before the lifetime's last quarter.
     */
    private static final long NOTICE_MILLIS = Duration.ofDays(14).toMillis();

    /** The warning ends this long after the expiry, when the token's users have noticed it. */
    private static final long EXPIRED_MILLIS = Duration.ofDays(7).toMillis();

    private TokenExpiry() {}

    /** Returns the problems of the ten tokens that expire first. */
    static List<Problem> find(TablesView tables, long nowMillis) {
        List<TokenRow> tokens = tables.tokens().rows();
        return tokens.stream()
                .filter(token -> isDue(token, nowMillis))
                .sorted(
                        Comparator.comparing((TokenRow token) -> token.expired(nowMillis))
                                .thenComparingLong(TokenRow::expiresAtMillis))
                .limit(ProblemKind.MAX_LISTED)
                .map(token -> problem(token, successor(token, tokens), nowMillis))
                .toList();
    }

    private static boolean isDue(TokenRow token, long nowMillis) {
        long left = token.expiresAtMillis() - nowMillis;
        return token.lifetimeMillis() > SHORT_LIVED_MILLIS
                && left < Math.min(NOTICE_MILLIS, token.lifetimeMillis() / 4)
                && left > -EXPIRED_MILLIS;
    }

    /** Returns an unused name that ends with a number. */
    private static String successor(TokenRow token, List<TokenRow> tokens) {
        Set<String> taken = tokens.stream().map(TokenRow::name).collect(Collectors.toSet());
        String stem = token.name().replaceFirst("-\\d+$", "");
        int number = 2;
        while (true) {
            String name = stem + "-" + number;
            if (!ObjectNames.isValid(name)) {
                stem = stem.substring(0, stem.length() - 1);
            } else if (taken.contains(name)) {
                number++;
            } else {
                return name;
            }
        }
    }

    private static Problem problem(TokenRow token, String successor, long nowMillis) {
        return ProblemKind.TOKEN_EXPIRING.of(
                token.name(),
                "API token '%s' %s at %s: to keep it valid while it is in use, run 'ashlar token renew %s'; to replace it, give its users a new one from 'ashlar token create %s%s', and run 'ashlar token revoke %s'"
                        .formatted(
                                token.name(),
                                token.expired(nowMillis) ? "expired" : "expires",
                                Problems.utc(token.expiresAtMillis()),
                                token.name(),
                                successor,
                                options(token),
                                token.name()));
    }

    /** Returns the options that create a token with the same rights, limits and lifetime. */
    private static String options(TokenRow token) {
        return " --role "
                + token.role().name().toLowerCase(Locale.ROOT)
                + RemoteRow.ofTokenPrefix(token.prefix())
                        .map(remote -> " --remote " + remote)
                        .orElse(token.prefix().isEmpty() ? "" : " --prefix " + token.prefix())
                + limit("--quota-bytes", token.quota().bytes())
                + limit("--quota-volumes", token.quota().volumes())
                + limit("--quota-stored", token.limits().storedBytes())
                + limit("--quota-snapshots", token.limits().snapshots())
                // Without this option, --quota-bytes would add a default limit.
                + (token.quota().bytes() > 0 || token.limits().snapshotBytes() > 0
                        ? " --quota-snapshot-bytes " + token.limits().snapshotBytes()
                        : "")
                + (token.renews() ? "" : " --expires " + new Period(token.lifetimeMillis() / 1000));
    }

    private static String limit(String option, long value) {
        return value == 0 ? "" : " " + option + " " + value;
    }
}
