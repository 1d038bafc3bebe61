package io.ashlar.ops.cli;

/** The value of an option that enables or disables a feature. */
enum OnOff {
    ON,
    OFF
}
