package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.table.TablesView;
import java.util.Comparator;
import java.util.List;

/** Checks on API tokens, shared by planning, applying and queries. */
public final class TokenRule {

    private TokenRule() {}

    /** Whether a volume exists and is inside the token's prefix, or the token has no prefix. */
    public static boolean covers(TablesView tables, TokenRow token, VolumeId volume) {
        return token.prefix().isEmpty() || token.covers(Views.name(tables, volume));
    }

    /** Returns the answer that lists these tokens. */
    public static Answer answer(TablesView tables, List<TokenRow> tokens, long nowMillis) {
        List<TokenRow> sorted =
                tokens.stream().sorted(Comparator.comparing(TokenRow::name)).toList();
        return new Answer.Tokens(
                sorted,
                sorted.stream().map(token -> QuotaRule.usage(tables, token)).toList(),
                nowMillis);
    }
}
