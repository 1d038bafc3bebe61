package io.ashlar.ops.cluster;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumeVersion;
import java.util.List;

/** The ETags, without quotes, of which a volume must have one for a change to take effect. */
public record Precondition(String volume, List<String> tags) {
    /** Whether the volume meets it now. */
    public boolean isMet(MetadataClient metadata) {
        return tags.contains(VolumeVersion.of(metadata.volumeOrRetained(volume).volume()).tag());
    }

    /** Returns a client whose commands all have this precondition. Closing it has no effect. */
    public MetadataClient on(MetadataClient metadata) {
        return new MetadataClient() {
            @Override
            public Answer submit(Command command) {
                return metadata.submit(new Command.IfMatch(volume, tags, command));
            }

            @Override
            public Answer ask(Query query) {
                return metadata.ask(query);
            }

            @Override
            public void close() {}
        };
    }
}
