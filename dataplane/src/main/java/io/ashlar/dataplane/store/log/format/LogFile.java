package io.ashlar.dataplane.store.log.format;

/** Names the file that holds a device's log segments. */
public final class LogFile {
    public static final String NAME = "log";

    private LogFile() {}
}
