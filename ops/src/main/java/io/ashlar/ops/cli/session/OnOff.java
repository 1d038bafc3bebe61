package io.ashlar.ops.cli.session;

/** The value of an option that enables or disables a feature. */
public enum OnOff {
    ON,
    OFF
}
