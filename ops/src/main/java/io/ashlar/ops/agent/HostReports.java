package io.ashlar.ops.agent;

import io.ashlar.common.config.Machine;
import io.ashlar.ops.authority.KeyReport;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The last report that each host has sent to this member. Thread-safe. */
final class HostReports {
    private record Received(KeyReport report, long atNanos) {}

    private final Received none = new Received(KeyReport.NONE, System.nanoTime());
    private final Map<String, Received> byName = new ConcurrentHashMap<>();

    void add(Machine host, KeyReport report) {
        byName.put(host.name(), new Received(report, System.nanoTime()));
    }

    /** A host that has not reported counts as silent only since the start of this agent. */
    KeyReport of(Machine host) {
        Received last = byName.getOrDefault(host.name(), none);
        return last.report.aged(Duration.ofNanos(System.nanoTime() - last.atNanos));
    }
}
