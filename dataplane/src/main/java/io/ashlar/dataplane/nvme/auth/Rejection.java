package io.ashlar.dataplane.nvme.auth;

/** Ends an authentication with a failure message to the host. The text is for the server's log. */
final class Rejection extends Exception {

    private static final long serialVersionUID = 1;

    /** The reason code explanations of a failure message. */
    enum Explanation {
        AUTHENTICATION_FAILED(1),
        PROTOCOL_NOT_USABLE(2),
        SECURE_CHANNEL_MISMATCH(3),
        HASH_NOT_USABLE(4),
        GROUP_NOT_USABLE(5),
        INCORRECT_PAYLOAD(6),
        INCORRECT_MESSAGE(7);

        private final int code;

        Explanation(int code) {
            this.code = code;
        }

        int code() {
            return code;
        }
    }

    private final Explanation explanation;

    Rejection(Explanation explanation, String message) {
        super(message, null, false, false);
        this.explanation = explanation;
    }

    Explanation explanation() {
        return explanation;
    }
}
