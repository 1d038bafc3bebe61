package io.ashlar.ops.volume.cli;

import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.ops.cluster.Precondition;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option that makes the change of a volume conditional. */
final class IfMatchOption {
    @Option(
            names = "--if-match",
            paramLabel = "ETAG",
            description = "Fails unless the volume still has this ETag, from 'volume etag'.")
    private Optional<String> tag = Optional.empty();

    MetadataClient on(MetadataClient metadata, String volume) {
        return tag.map(given ->
                        new Precondition(volume, List.of(given.replace("\"", ""))).on(metadata))
                .orElse(metadata);
    }
}
