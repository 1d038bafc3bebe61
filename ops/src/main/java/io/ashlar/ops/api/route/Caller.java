package io.ashlar.ops.api.route;

import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.TokenRow;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The authenticated sender of a request.
 *
 * @param valid checks whether the token still works, for a response that lasts long
 */
public record Caller(TokenRow token, TokenClient client, BooleanSupplier valid) {

    /** Stands for a reader without a token. The metadata group accepts no command from it. */
    public static final TokenRow ANONYMOUS =
            new TokenRow(
                    -1, "anonymous", "", Role.VIEWER, "", Quota.NONE, 0, 0, Optional.empty(), 0);
}
