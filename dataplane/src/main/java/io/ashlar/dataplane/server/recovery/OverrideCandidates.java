package io.ashlar.dataplane.server.recovery;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.shard.HostedMirror;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.MirrorContent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Finds out what this server holds of the mirrors that an override could promote. The heartbeat
 * carries the result, and the metadata leader refuses a mirror that lacks blocks. Thread-safe.
 */
public final class OverrideCandidates {

    private final ServerId self;
    private final MetadataClient client;
    private final Supplier<Map<MirrorId, HostedMirror>> hosted;
    private volatile Map<MirrorId, MirrorContent> contents = Map.of();

    public OverrideCandidates(
            ServerId self, MetadataClient client, Supplier<Map<MirrorId, HostedMirror>> hosted) {
        this.self = self;
        this.client = client;
        this.hosted = hosted;
    }

    /** Asks which of this server's mirrors belong to extents without a reachable in-sync mirror. */
    List<MirrorId> list() {
        return client.ask(new Query.ListOverrideCandidates(self), Answer.Mirrors.class).mirrors();
    }

    /**
     * Updates {@link #contents}.
     *
     * @param any false if no candidate is to be reported now
     */
    public void inspect(boolean any) {
        List<MirrorId> listed = any ? list() : List.of();
        Map<MirrorId, HostedMirror> here = listed.isEmpty() ? Map.of() : hosted.get();
        Map<MirrorId, MirrorContent> found = new HashMap<>();
        for (MirrorId id : listed) {
            HostedMirror mirror = here.get(id);
            found.put(id, mirror == null ? MirrorContent.MISSING : mirror.content());
        }
        contents = found;
    }

    /** Returns the result of the last inspection. */
    public Map<MirrorId, MirrorContent> contents() {
        return contents;
    }
}
