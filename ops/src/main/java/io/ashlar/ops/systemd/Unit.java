package io.ashlar.ops.systemd;

import java.util.Locale;

/** The systemd unit of a daemon. Each daemon depends only on those before it. */
public enum Unit {
    METADATA,
    SERVER,
    RUNNER,
    API;

    /** Returns the unit's name, such as {@code ashlar-server}. */
    public String unitName() {
        return "ashlar-" + command();
    }

    /** Returns the subcommand that the unit runs, which also names its configuration file. */
    public String command() {
        return name().toLowerCase(Locale.ROOT);
    }
}
