package io.ashlar.common.id;

import java.util.regex.Pattern;

/** The rules for NVMe qualified names (NQNs), which identify hosts and subsystems. */
public final class Nqn {

    /** The well-known name of the discovery subsystem. */
    public static final String DISCOVERY = "nqn.2014-08.org.nvmexpress.discovery";

    private static final Pattern FORM = Pattern.compile("nqn\\.[!-~]{1,219}");

    private Nqn() {}

    /**
     * Returns whether Ashlar accepts a name. An NQN has at most 223 bytes. Ashlar also requires
     * printable ASCII without spaces, so that a name is safe in the log.
     */
    public static boolean isValid(String name) {
        return FORM.matcher(name).matches();
    }
}
