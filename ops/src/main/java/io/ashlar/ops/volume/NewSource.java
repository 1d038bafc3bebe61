package io.ashlar.ops.volume;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cluster.FreeSpace;
import io.ashlar.ops.source.CompressedSize;
import io.ashlar.ops.source.SourceImage;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The external source of a volume that is to be created. */
public final class NewSource {
    private final UUID id;
    private final RewriteSource source;
    private final SourceImage image;
    private final SourceProgress progress;
    private @Nullable CompressedSize compressedSize;

    /** The id is that of the backup's hold, and the salt of the samples. */
    public NewSource(
            UUID id, RewriteSource source, SourceImage image, List<SourceProgress.Sample> samples) {
        this.id = id;
        this.source = source;
        this.image = image;
        this.progress = SourceProgress.initial(samples);
    }

    /**
     * Creates a volume with this source, and reserves the space for its data. The size after
     * compression is estimated only if the plain size does not fit.
     */
    VolumeView create(
            MetadataClient cluster,
            Command creation,
            long extentBytes,
            boolean compressed,
            Function<Command, VolumeView> submit) {
        long extent = extentBytes == 0 ? VolumePolicy.DEFAULT_EXTENT : extentBytes;
        List<Long> data = image.dataBytes(extent);
        Function<List<Long>, VolumeView> reserving =
                stored ->
                        submit.apply(
                                new Command.CreateFromSource(
                                        creation, id, source, data, stored, progress));
        return FreeSpace.attempt(() -> reserving.apply(data))
                .orElseGet(() -> {
                    List<Long> stored = compressed ? compressedSize().of(data, extent) : data;
                    return new FreeSpace(cluster, _ -> true)
                            .retryWhileGrowing(() -> reserving.apply(stored));
                });
    }

    private CompressedSize compressedSize() {
        if (compressedSize == null) {
            compressedSize = new CompressedSize(image);
        }
        return compressedSize;
    }
}
