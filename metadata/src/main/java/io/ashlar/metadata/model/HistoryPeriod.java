package io.ashlar.metadata.model;

import java.time.Duration;

/** A time for which the cluster keeps its load. Each is a ring of rows with a fixed interval. */
public enum HistoryPeriod {
    DAY(0, Duration.ofDays(1), Duration.ofMinutes(5)),
    MONTH(1000, Duration.ofDays(31), Duration.ofHours(2));

    private final long firstKey;
    private final long lengthMillis;
    private final long intervalMillis;

    HistoryPeriod(long firstKey, Duration length, Duration interval) {
        this.firstKey = firstKey;
        this.lengthMillis = length.toMillis();
        this.intervalMillis = interval.toMillis();
    }

    public long lengthMillis() {
        return lengthMillis;
    }

    public long intervalMillis() {
        return intervalMillis;
    }

    /** Returns the start of the interval that contains a time. */
    public long start(long millis) {
        return millis - Math.floorMod(millis, intervalMillis);
    }

    /** Returns the key of the row for a time. */
    public long key(long millis) {
        return firstKey + Math.floorMod(millis, lengthMillis) / intervalMillis;
    }
}
