package io.ashlar.ops.attach;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.time.Backoff;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class DeviceMonitorTest {

    private final AtomicInteger attempts = new AtomicInteger();

    @Test
    void retriesThroughAServerOutage() {
        DeviceMonitor.retry(
                () -> attempts.incrementAndGet() < 3,
                () -> true,
                new Backoff(Duration.ofNanos(1), Duration.ofNanos(1)));
        assertEquals(3, attempts.get());
    }

    @Test
    void stopsRetryingWhenTheDeviceIsDetached() {
        DeviceMonitor.retry(
                () -> attempts.incrementAndGet() < 9,
                () -> attempts.get() < 2,
                new Backoff(Duration.ofNanos(1), Duration.ofNanos(1)));
        assertEquals(2, attempts.get());
    }
}
