package io.ashlar.ops.api.route;

import io.ashlar.metadata.model.TokenRow;
import java.util.function.BooleanSupplier;

/**
 * The authenticated sender of a request.
 *
 * @param valid checks whether the token still works, for a response that lasts long
 */
public record Caller(TokenRow token, TokenClient client, BooleanSupplier valid) {}
