package io.ashlar.ops.kubernetes.controller;

import com.google.protobuf.Message;
import csi.v1.Csi.BlockMetadata;
import csi.v1.Csi.BlockMetadataType;
import csi.v1.Csi.GetMetadataAllocatedRequest;
import csi.v1.Csi.GetMetadataDeltaRequest;
import csi.v1.Csi.GetMetadataDeltaResponse;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.grpc.CallFailure;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.ops.backup.store.SnapshotSource;
import io.ashlar.ops.backup.store.SnapshotSource.Changed;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.ashlar.ops.kubernetes.service.Methods;
import io.ashlar.ops.kubernetes.service.NamedSnapshot;
import io.ashlar.ops.kubernetes.service.Names;
import io.ashlar.ops.kubernetes.service.Requests;
import io.ashlar.ops.snapshot.SnapshotDiff;
import io.ashlar.ops.snapshot.VolumeExports;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The CSI SnapshotMetadata service: streams the allocated ranges of a snapshot, or those that
 * differ between two snapshots. A stream that ends without an error is complete.
 */
public record SnapshotMetadata(ClusterCalls cluster) {

    /** The most ranges in one response, which keeps it far below gRPC's limit of 4 MiB. */
    private static final int MAX_RESULTS = 4096;

    public void addTo(Methods methods) {
        methods.addStream(GetMetadataAllocatedRequest.parser(), this::allocated);
        methods.addStream(GetMetadataDeltaRequest.parser(), this::delta);
    }

    private void allocated(GetMetadataAllocatedRequest request, Consumer<Message> responses) {
        SnapshotName name =
                Names.snapshot(Requests.required(request.getSnapshotId(), "snapshot_id"));
        SnapshotSource source = source(name);
        Batches batches =
                new Batches(
                        source.snapshot().sizeBytes(),
                        request.getStartingOffset(),
                        request.getMaxResults(),
                        responses);
        source.list(Optional.empty(), batches.firstBlockOffset(), () -> false, batches::add);
        checkStillExists(name, source);
        batches.finish();
    }

    private void delta(GetMetadataDeltaRequest request, Consumer<Message> responses) {
        Requests.required(request.getBaseSnapshotId(), "base_snapshot_id");
        SnapshotName target =
                Names.snapshot(
                        Requests.required(request.getTargetSnapshotId(), "target_snapshot_id"));
        SnapshotName baseName = Names.snapshot(request.getBaseSnapshotId());
        NamedSnapshot.taken(cluster, baseName); // throws NOT_FOUND, whichever volume it names
        SnapshotSource source = source(target);
        SnapshotRow base = new SnapshotDiff(cluster).base(baseName, source);
        Batches batches =
                new Batches(
                        source.snapshot().sizeBytes(),
                        request.getStartingOffset(),
                        request.getMaxResults(),
                        responses);
        source.changes(
                SnapshotMark.of(base),
                base.sizeBytes(),
                batches.firstBlockOffset(),
                run -> {
                    // A trimmed range has changed, but zeros in the space that growth added have
                    // not.
                    long length =
                            run.data()
                                    ? run.length()
                                    : Math.min(run.length(), base.sizeBytes() - run.offset());
                    if (length > 0) {
                        batches.add(new Changed(run.offset(), length, run.data()));
                    }
                });
        checkStillExists(target, source);
        batches.finish();
    }

    private SnapshotSource source(SnapshotName name) {
        return new VolumeExports(cluster).source(name.toString());
    }

    /** Fails the stream if the snapshot was deleted or replaced while its ranges were listed. */
    private void checkStillExists(SnapshotName name, SnapshotSource source) {
        if (!NamedSnapshot.taken(cluster, name).row().id().equals(source.snapshot().id())) {
            throw new CallFailure(
                    Status.NOT_FOUND, "snapshot '" + name + "' was deleted meanwhile");
        }
    }

    /** Packs ranges into responses. */
    private static final class Batches {

        private final long capacityBytes;
        private final long startingOffset;
        private final int maxResults;
        private final Consumer<Message> responses;
        private final List<BlockMetadata> pending = new ArrayList<>();

        Batches(
                long capacityBytes,
                long startingOffset,
                int maxResults,
                Consumer<Message> responses) {
            if (maxResults < 0) {
                throw Requests.invalid("'max_results' must not be negative");
            }
            if (startingOffset < 0 || startingOffset > capacityBytes) {
                throw new CallFailure(
                        Status.OUT_OF_RANGE,
                        "'starting_offset' is %d; it must be 0 to %d"
                                .formatted(startingOffset, capacityBytes));
            }
            this.capacityBytes = capacityBytes;
            this.startingOffset = startingOffset;
            this.maxResults = maxResults == 0 ? MAX_RESULTS : Math.min(maxResults, MAX_RESULTS);
            this.responses = responses;
        }

        long firstBlockOffset() {
            return startingOffset - startingOffset % Blocks.SIZE;
        }

        void add(Changed run) {
            if (run.offset() + run.length() <= startingOffset) {
                return;
            }
            if (pending.size() == maxResults) {
                send();
            }
            pending.add(
                    BlockMetadata.newBuilder()
                            .setByteOffset(run.offset())
                            .setSizeBytes(run.length())
                            .build());
        }

        /** Sends the last response. Even one without ranges tells the caller the capacity. */
        void finish() {
            send();
        }

        private void send() {
            // A GetMetadataAllocatedResponse has the same fields.
            responses.accept(
                    GetMetadataDeltaResponse.newBuilder()
                            .setBlockMetadataType(BlockMetadataType.VARIABLE_LENGTH)
                            .setVolumeCapacityBytes(capacityBytes)
                            .addAllBlockMetadata(pending)
                            .build());
            pending.clear();
        }
    }
}
