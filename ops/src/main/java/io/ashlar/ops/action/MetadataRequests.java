package io.ashlar.ops.action;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumeView;

/** Sends requests to the metadata group. A rejection is thrown as a {@code StorageException}. */
public interface MetadataRequests {

    /** Runs a query. */
    <A extends Answer> A ask(Query query, Class<A> expected);

    /** Submits a command. */
    <A extends Answer> A submit(Command command, Class<A> expected);

    /** Reads a volume by name. */
    default VolumeView volume(String name) {
        return ask(new Query.ShowVolume(name), Answer.Volume.class).view();
    }

    /** Reads a volume by name for its snapshots, which may have outlived it. */
    default VolumeView volumeOrRetained(String name) {
        return ask(new Query.ShowVolume(name, true), Answer.Volume.class).view();
    }

    /** Sends all requests through one open client. */
    static MetadataRequests over(MetadataClient metadata) {
        return new MetadataRequests() {
            @Override
            public <A extends Answer> A ask(Query query, Class<A> expected) {
                return Answers.expect(metadata.ask(query), expected);
            }

            @Override
            public <A extends Answer> A submit(Command command, Class<A> expected) {
                return Answers.expect(metadata.submit(command), expected);
            }
        };
    }
}
