package io.ashlar.dataplane.coordinator;

/** The reason why a member leaves the in-sync set, with its text for the log. */
enum LeaveReason {
    LOST("its device failed, is full or lost data"),
    ROLLED_BACK("it was rolled back to an older state"),
    UNREACHABLE("its server cannot be reached"),
    SILENT("it does not answer"),
    REFUSES("it rejects requests"),
    SLOW("it is slow"),
    SLOW_DEVICE("its device is much slower than the others"),
    IMPAIRED_SERVER("its server is impaired"),
    FULL_FILE_SYSTEM("other files have filled its file system"),
    RETIRING("it has been moved to another device");

    private final String text;

    LeaveReason(String text) {
        this.text = text;
    }

    String text() {
        return text;
    }
}
