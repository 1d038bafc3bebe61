package io.ashlar.ops.cli;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.VolumePages;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.RecoverableVolume;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.volume.RecoverableVolumes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code ashlar names}: prints nothing if the cluster fails or is slow, because a user is typing.
 */
@Command(name = "names", hidden = true, description = "Lists names for the completion script.")
final class NamesCommand implements Runnable {
    private final Session session;

    @Parameters(paramLabel = "KIND")
    private NameKind kind = NameKind.VOLUME;

    @Option(names = "--prefix", paramLabel = "TEXT", description = "The beginning of the names.")
    private String prefix = "";

    @Option(names = "--timeout", paramLabel = "DURATION", description = "The time for the answer.")
    private Duration timeout = Duration.ofSeconds(2);

    NamesCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        CompletableFuture<List<String>> names = new CompletableFuture<>();
        long seconds = timeout.toSeconds();
        Thread.ofPlatform()
                .daemon()
                .uncaughtExceptionHandler((_, _) -> names.complete(List.of()))
                .start(() -> {
                    try (MetadataClient metadata = session.connect()) {
                        names.completeOnTimeout(List.of(), seconds, TimeUnit.SECONDS)
                                .complete(find(metadata).toList());
                    }
                });
        // Opening the client gets as much time again, because a slow machine needs it to load
        // classes.
        names.completeOnTimeout(List.of(), 2 * seconds, TimeUnit.SECONDS).join().stream()
                .filter(name -> name.startsWith(prefix))
                .forEach(session::show);
    }

    private Stream<String> find(MetadataClient metadata) {
        VolumePages pages = metadata.volumePages();
        boolean hasVolume = prefix.contains("@");
        return switch (kind) {
            case VOLUME -> volumes(pages, "");
            case DELETED_VOLUME ->
                    new RecoverableVolumes(metadata)
                            .list(prefix).stream().map(RecoverableVolume::reference);
            case SNAPSHOT -> {
                List<String> starts =
                        hasVolume ? List.of(prefix) : volumes(pages.withRetained(), "@").toList();
                yield starts.size() == 1 ? snapshots(metadata, starts.getFirst()) : starts.stream();
            }
            case SERVER -> servers(metadata);
            case VOLUME_OR_SNAPSHOT -> hasVolume ? snapshots(metadata, prefix) : volumes(pages, "");
            case VOLUME_OR_SERVER -> Stream.concat(volumes(pages, ""), servers(metadata));
        };
    }

    /**
     * Reads one page. If there are more, it adds the prefix itself, or the shell would insert what
     * only the names of this page have in common.
     */
    private Stream<String> volumes(VolumePages pages, String suffix) {
        Answer.Volumes page =
                pages.all(
                        false, new VolumeSelection(prefix, Optional.empty(), "", VolumePages.PAGE));
        return Stream.concat(
                page.volumes().stream().map(volume -> volume.name() + suffix),
                page.next().isEmpty() ? Stream.empty() : Stream.of(prefix));
    }

    private static Stream<String> snapshots(MetadataClient metadata, String start) {
        String volume = start.substring(0, start.indexOf('@'));
        return metadata.volumeOrRetained(volume).namedSnapshots().stream()
                .map(snapshot -> volume + "@" + snapshot.name());
    }

    private static Stream<String> servers(MetadataClient metadata) {
        return metadata.listServers().servers().stream().map(server -> server.id().name());
    }
}
