package io.ashlar.dataplane.store.log;

/** Names the file that holds a device's log segments. */
final class LogFile {
    static final String NAME = "log";

    private LogFile() {}
}
