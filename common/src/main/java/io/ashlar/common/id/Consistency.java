package io.ashlar.common.id;

import java.time.Duration;

/** What a snapshot's content is known to be, or how far its freeze is (protocol.md, "Freezes"). */
public enum Consistency {
    /** A state that a power cut could have left. */
    CRASH,
    /** The snapshot waits for the volume's owner to freeze its file systems. */
    REQUESTED,
    /** The owner has frozen them, and has not yet confirmed that they stayed frozen long enough. */
    FROZEN,
    /** The file systems were frozen when the snapshot was taken. */
    FILE_SYSTEM,
    /** The volume's hook had also prepared the application. */
    APPLICATION;

    /** How long after a snapshot is taken its owner normally has reported the end of the freeze. */
    public static final Duration REPORT_TIMEOUT = Duration.ofSeconds(12);

    /** Returns the word that users see. Only a confirmed freeze counts. */
    public String text() {
        return switch (this) {
            case CRASH, REQUESTED, FROZEN -> "crash";
            case FILE_SYSTEM -> "file-system";
            case APPLICATION -> "application";
        };
    }
}
