package io.ashlar.dataplane.server.attach;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.server.ScriptedClient;
import io.ashlar.dataplane.shard.Placements;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Checks which volumes NBD clients can list and find. */
final class VolumeCatalogTest {

    private static final Publications PUBLISHED = Publications.NONE.with("node", false, false);

    private final MetadataClient client = ScriptedClient.NONE.answer(Query.class, this::ask);

    private static VolumeRow volume(long id, String name, Publications publications) {
        return new VolumeRow(
                new VolumeId(id),
                name,
                1 << 20,
                1 << 20,
                List.of(),
                new VolumePolicy(1, 1),
                new Lease(0, Optional.empty()),
                0,
                Optional.empty(),
                false,
                publications,
                false,
                false,
                VolumeRow.DEFAULT_BLOCK_BYTES,
                Map.of(),
                List.of());
    }

    /** A client that queries each listed volume, as qemu does, stops at the first refusal. */
    @Test
    void listsWhatOpensByItsName() throws Exception {
        CompletableFuture<List<String>> names = new CompletableFuture<>();
        Placements none = new Placements(List.of());
        new VolumeCatalog(client, none, new VolumeOpener(client, none), new ServerId("a"))
                .list(
                        Reply.of(
                                found ->
                                        names.complete(
                                                found.stream().map(ExportInfo::name).toList()),
                                (_, message) ->
                                        names.completeExceptionally(new AssertionError(message))));
        assertEquals(List.of("free", "unpublished"), names.get(9, TimeUnit.SECONDS));
    }

    @Test
    void refusesThePublicationOfAHostThatMustAuthenticate() throws Exception {
        assertEquals(Optional.empty(), refusal("guarded:1"));
        assertEquals(Optional.of(ErrorCode.HELD), refusal("guarded:3"));
    }

    private Optional<ErrorCode> refusal(String export) throws Exception {
        CompletableFuture<Optional<ErrorCode>> result = new CompletableFuture<>();
        Placements none = new Placements(List.of());
        new VolumeCatalog(client, none, new VolumeOpener(client, none), new ServerId("a"))
                .find(
                        export,
                        Reply.of(
                                _ -> result.complete(Optional.empty()),
                                (code, _) -> result.complete(Optional.of(code))));
        return result.get(9, TimeUnit.SECONDS);
    }

    private Answer ask(Query query) {
        if (query instanceof Query.ShowVolume) {
            Publications shared =
                    Publications.NONE.with("node", false, true).with("nqn.host", false, true);
            VolumeRow row = volume(4, "guarded", shared.withAuthentication("nqn.host", true, 3));
            return new Answer.Volume(
                    new VolumeView(
                            row, List.of(), Map.of(), Map.of(), List.of(), List.of(), false));
        }
        return ((Query.ListVolumes) query).selection().after().isEmpty()
                ? new Answer.Volumes(
                        List.of(
                                volume(1, "free", Publications.NONE),
                                volume(2, "published", PUBLISHED)),
                        List.of(),
                        "published")
                : new Answer.Volumes(List.of(volume(3, "unpublished", PUBLISHED.without("node"))));
    }
}
