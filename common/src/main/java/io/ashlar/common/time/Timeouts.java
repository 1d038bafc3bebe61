package io.ashlar.common.time;

import io.ashlar.common.config.Period;
import java.time.Duration;

/** Lets a test shorten a timeout that it would otherwise have to wait for. */
public final class Timeouts {
    private Timeouts() {}

    /**
     * Returns the system property {@code ashlar.timeout.NAME}, such as {@code 6s}, if it is set.
     */
    public static Duration configured(String name, Duration byDefault) {
        String value = System.getProperty("ashlar.timeout." + name);
        return value == null ? byDefault : Duration.ofSeconds(Period.parse(value).seconds());
    }
}
