package io.ashlar.dataplane.nvme;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import io.ashlar.dataplane.front.Operation;
import io.ashlar.dataplane.front.RequestMetrics;

/**
 * The server-wide {@code nvme.*} metrics of commands and paths. Thread-safe.
 *
 * @param challenges the challenges that were sent to hosts
 * @param inaccessible the controllers that report their path as inaccessible
 */
record NvmeMetrics(
        RequestMetrics requests,
        RequestMetrics.Kind read,
        RequestMetrics.Kind write,
        RequestMetrics.Kind flush,
        RequestMetrics.Kind zero,
        RequestMetrics.Kind deallocate,
        Meter challenges,
        Counter inaccessible) {

    static NvmeMetrics of(MetricRegistry registry) {
        RequestMetrics requests = new RequestMetrics(registry, "nvme");
        return new NvmeMetrics(
                requests,
                requests.kind("read", Operation.READ),
                requests.kind("write", Operation.WRITE),
                requests.kind("flush", Operation.FLUSH),
                requests.kind("write_zeroes", Operation.ZERO),
                requests.kind("trim", Operation.ZERO),
                registry.meter("nvme.challenges"),
                registry.counter("nvme.paths.inaccessible"));
    }
}
