package io.ashlar.ops.report;

import io.ashlar.common.config.ByteSize;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.StorageQuota;
import io.ashlar.metadata.model.TokenRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The API tokens, sorted by name. It has neither secrets nor their hashes. */
public record TokensReport(List<Token> tokens) implements Report {

    /**
     * One token.
     *
     * @param prefix the prefix of the volumes that it may use; empty for all
     * @param quota its limits, where 0 means none
     * @param used what the volumes under its prefix use; empty if it has neither prefix nor quota
     * @param storageQuota its limits on what those volumes store, where 0 means none
     * @param renews whether its use postpones its expiry
     */
    public record Token(
            long id,
            String name,
            String role,
            String prefix,
            Quota quota,
            Optional<Quota> used,
            String createdAt,
            String expiresAt,
            boolean expired,
            StorageQuota storageQuota,
            boolean renews) {}

    /**
     * A new token with its secret. The text is the secret alone, so that a script can capture it.
     */
    public record Created(long id, String name, String expiresAt, String secret) implements Report {

        /** Builds the report from the token's row. */
        public static Created of(TokenRow row, String secret) {
            return new Created(row.id(), row.name(), Times.utc(row.expiresAtMillis()), secret);
        }

        @Override
        public String text() {
            return secret;
        }

        /** Omits the secret. */
        @Override
        public String toString() {
            return "token " + name;
        }
    }

    /** Builds the report from the metadata group's answer. */
    public static TokensReport of(Answer.Tokens answer) {
        List<Token> tokens = new ArrayList<>();
        for (int i = 0; i < answer.tokens().size(); i++) {
            TokenRow row = answer.tokens().get(i);
            tokens.add(
                    new Token(
                            row.id(),
                            row.name(),
                            row.role().name().toLowerCase(Locale.ROOT),
                            row.prefix(),
                            row.quota(),
                            row.metered() ? Optional.of(answer.usage().get(i)) : Optional.empty(),
                            Times.utc(row.createdAtMillis()),
                            Times.utc(row.expiresAtMillis()),
                            row.expired(answer.nowMillis()),
                            row.limits(),
                            row.renews()));
        }
        return new TokensReport(List.copyOf(tokens));
    }

    @Override
    public String text() {
        TextTable table =
                new TextTable(
                        "NAME",
                        "ROLE",
                        "PREFIX",
                        "VOLUMES",
                        "PROVISIONED",
                        "EXPIRES",
                        "OTHER LIMITS");
        for (Token token : tokens) {
            Quota limit = token.quota;
            table.row(
                    token.name,
                    token.role,
                    token.prefix,
                    token.used
                            .map(used ->
                                    used.volumes()
                                            + (limit.volumes() > 0 ? "/" + limit.volumes() : ""))
                            .orElse(""),
                    token.used
                            .map(used ->
                                    new ByteSize(used.bytes())
                                            + (limit.bytes() > 0
                                                    ? "/" + new ByteSize(limit.bytes())
                                                    : ""))
                            .orElse(""),
                    token.expired
                            ? "expired"
                            : token.expiresAt + (token.renews ? " if unused" : ""),
                    text(token.storageQuota));
        }
        return table.toString();
    }

    private static String text(StorageQuota limits) {
        return Stream.of(
                        limits.storedBytes() > 0
                                ? new ByteSize(limits.storedBytes()) + " stored"
                                : "",
                        limits.snapshots() > 0 ? limits.snapshots() + " snapshots" : "",
                        limits.snapshotBytes() > 0
                                ? new ByteSize(limits.snapshotBytes()) + " in snapshots"
                                : "")
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(", "));
    }
}
