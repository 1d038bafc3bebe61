package io.ashlar.ops.api.route;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.TokenRow;

/** Which tokens may use a route. A token with a prefix is also limited to the volumes under it. */
public enum Access {
    READ("the role viewer, volumes or admin"),
    READ_CLUSTER("a token without a prefix"),
    CHANGE_VOLUMES("the role volumes or admin"),
    CHANGE_CLUSTER("the role admin"),
    REPLICATE("the role replication");

    private final String requirement;

    Access(String requirement) {
        this.requirement = requirement;
    }

    String requirement() {
        return requirement;
    }

    /**
     * Throws a {@code StorageException} with the code {@code DENIED} if the token is not enough.
     */
    public void check(TokenRow token) {
        boolean allowed =
                switch (this) {
                    case READ -> token.role() != Role.REPLICATION;
                    case REPLICATE -> token.role() == Role.REPLICATION;
                    case READ_CLUSTER -> token.prefix().isEmpty();
                    case CHANGE_VOLUMES -> token.role().compareTo(Role.VOLUMES) >= 0;
                    case CHANGE_CLUSTER -> token.role() == Role.ADMIN;
                };
        if (!allowed) {
            throw new StorageException(
                    ErrorCode.DENIED,
                    "token '%s' may not do this: the request needs %s"
                            .formatted(token.name(), requirement));
        }
    }
}
