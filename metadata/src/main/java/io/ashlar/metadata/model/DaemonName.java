package io.ashlar.metadata.model;

import java.util.Locale;

/** Identifies a daemon across its restarts. */
public record DaemonName(Kind kind, String name) {

    /** The kinds of daemons. The names of the constants are sent and stored. */
    public enum Kind {
        SERVER("server"),
        METADATA("metadata peer"),
        RUNNER("runner"),
        API("API instance");

        private final String noun;

        Kind(String noun) {
            this.noun = noun;
        }
    }

    /** Returns the key of the daemon's {@link CertificateRow}. */
    public String key() {
        return kind.name() + "/" + name;
    }

    /** Returns the name of the daemon's systemd unit. */
    public String unit() {
        return "ashlar-" + kind.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public String toString() {
        return kind.noun + " '" + name + "'";
    }
}
