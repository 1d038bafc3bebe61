package io.ashlar.ops.volume;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ashlar.ops.report.OwnerReport;
import io.ashlar.ops.report.Report;
import java.util.List;
import java.util.Optional;

/**
 * How an NBD client attaches a volume that is published to it.
 *
 * @param name the volume's name
 * @param export the export name that the client must use
 * @param uris an NBD URI for each live server, best first
 */
public record NbdExportReport(
        String name,
        String node,
        boolean readOnly,
        String export,
        List<String> uris,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<OwnerReport> owner)
        implements Report {

    @Override
    public String text() {
        return "published %s to %s%s\n\nIts export name is %s. Attach at any of\n%s"
                .formatted(
                        name, node, readOnly ? ", read-only" : "", export, String.join("\n", uris));
    }
}
