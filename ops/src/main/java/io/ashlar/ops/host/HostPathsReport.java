package io.ashlar.ops.host;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.metadata.model.HostPaths;
import io.ashlar.metadata.model.PathCondition;
import io.ashlar.ops.report.TextTable;
import io.ashlar.ops.volume.NvmeReport;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The paths that an NVMe host has to a volume or snapshot, for the command line and the API. */
public record HostPathsReport(
        @JsonPropertyDescription("The volume's name, or `VOLUME@SNAPSHOT`.") String name,
        @JsonPropertyDescription("The host's NQN.") String host,
        @JsonPropertyDescription("`healthy`, `degraded`, `lost`, `disconnected` or `unknown`.")
                String state,
        @JsonPropertyDescription(
                        "The paths that discovery lists, and any others that the host has.")
                List<NvmePath> paths) {

    /** One path. */
    public record NvmePath(
            String server,
            @JsonPropertyDescription("The server's `host:port`.") String address,
            @JsonPropertyDescription("Whether discovery lists it.") boolean listed,
            @JsonPropertyDescription(
                            "`live`, `obsolete`, `inaccessible`, `connecting`, `missing`, `unused`, `down` or `unknown`.")
                    String state,
            @JsonPropertyDescription(
                            "`authenticated`, `none`, or `missing` if the host has been given a secret since it connected. Absent unless it is connected.")
                    Optional<String> authentication,
            @JsonPropertyDescription("Whether it is connected with TLS.") boolean tls) {

        private static NvmePath of(PathCondition path) {
            String authentication =
                    path.lacksAuthentication()
                            ? "missing"
                            : path.authenticated() ? "authenticated" : "none";
            return new NvmePath(
                    path.server().name(),
                    path.address().toString(),
                    path.listed(),
                    word(path.state()),
                    Optional.of(authentication).filter(_ -> path.isConnected()),
                    path.tls());
        }
    }

    /**
     * Describes the paths of a publication.
     *
     * @param known what the leader knows about the volume's hosts; empty if it runs an earlier
     *     version
     */
    public static HostPathsReport of(NvmeReport publication, List<HostPaths> known) {
        Optional<HostPaths> found =
                known.stream()
                        .filter(one -> one.host().equals(publication.host()))
                        .filter(one -> one.name().equals(publication.name()))
                        .findFirst();
        return new HostPathsReport(
                publication.name(),
                publication.host(),
                word(found.map(HostPaths::state).orElse(HostPaths.State.UNKNOWN)),
                found.stream().flatMap(one -> one.paths().stream()).map(NvmePath::of).toList());
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    public String text() {
        TextTable table = new TextTable("SERVER", "ADDRESS", "LISTED", "PATH", "AUTHENTICATION");
        for (NvmePath path : paths) {
            table.row(
                    path.server,
                    path.address,
                    path.listed ? "yes" : "no",
                    path.state,
                    path.authentication.orElse("") + (path.tls ? " (TLS)" : ""));
        }
        return "paths of %s to %s: %s%s"
                .formatted(host, name, state, paths.isEmpty() ? "" : "\n" + table);
    }
}
