package io.ashlar.metadata.model;

/**
 * The period for which a server is in maintenance mode. Times are those of the metadata leader's
 * clock, in ms since 1970.
 *
 * @param sinceMillis when the server entered maintenance mode
 * @param untilMillis when the window expires
 * @param check the redundancy check that the operator chose
 * @param expired whether the window has run out. An expired window has no effect, and stays in the
 *     server's row as a warning until the operator ends or renews it
 */
public record MaintenanceWindow(long sinceMillis, long untilMillis, Check check, boolean expired) {
    /** How many in-sync copies of each extent must remain on other servers. */
    public enum Check {
        /** Two, or the volume's minimum of copies if that is higher. */
        SPARE_COPY,
        /**
         * As for {@link #SPARE_COPY}, except that a volume of one or two mirrors may lose one of
         * them, unless it has a minimum of copies.
         */
        ALLOW_NO_SPARE,
        /** None. */
        NONE
    }

    /** Returns a copy that has expired. */
    public MaintenanceWindow asExpired() {
        return new MaintenanceWindow(sinceMillis, untilMillis, check, true);
    }
}
