package io.ashlar.dataplane.nvme.auth;

import java.util.Optional;
import java.util.Set;

/** A decoded payload of Authentication Send. */
sealed interface HostMessage {

    /** The id that the host chose for this transaction. */
    int transaction();

    /**
     * Starts a transaction.
     *
     * @param hashes the ids of the offered hash functions
     * @param groups the ids of the offered Diffie-Hellman groups
     */
    record Negotiate(int transaction, Set<Integer> hashes, Set<Integer> groups)
            implements HostMessage {}

    /** Answers the controller's challenge. */
    final class Reply implements HostMessage {

        private final int transaction;
        final byte[] response;

        /** Present if the host asks the controller to authenticate. */
        final Optional<Challenge> challenge;

        /** Empty for the null group. */
        final byte[] publicValue;

        Reply(int transaction, byte[] response, Optional<Challenge> challenge, byte[] publicValue) {
            this.transaction = transaction;
            this.response = response;
            this.challenge = challenge;
            this.publicValue = publicValue;
        }

        @Override
        public int transaction() {
            return transaction;
        }
    }

    /** Accepts the controller's response. */
    record Success(int transaction) implements HostMessage {}

    /** Ends the authentication, for example because the controller's response is wrong. */
    record Failure(int transaction, int explanation) implements HostMessage {}
}
