package io.ashlar.ops.host;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.ops.report.Report;
import java.util.List;

/** All that an NVMe host needs to connect. Its text is the key file of the service ashlar-nvme. */
public record HostKeyFile(
        String host,
        String state,
        @JsonPropertyDescription("The `host:port` of each server that listens for NVMe.")
                List<String> servers,
        String tlsKey,
        String dhchapSecret)
        implements Report {

    @Override
    public String text() {
        return String.join(
                "\n",
                "host-nqn = " + host,
                "server = " + String.join(", ", servers),
                "tls-key = " + tlsKey,
                "dhchap-secret = " + dhchapSecret);
    }

    @Override
    public String toString() {
        return "the key of " + host;
    }
}
