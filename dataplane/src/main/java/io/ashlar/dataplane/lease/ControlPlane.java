package io.ashlar.dataplane.lease;

import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A shard's interface to the metadata group. Thread-safe; answers arrive on any thread. */
public interface ControlPlane {

    /** Submits a command, retrying until it is answered. */
    void submit(Command command, Consumer<Answer> answer);

    /**
     * Reports the stage that a volume has reached in a group snapshot. The answer is {@code Done}
     * as soon as all volumes of the group have reached that stage. If the group snapshot is
     * aborted, the answer gives the reason.
     */
    void advance(Command.AdvanceSnapshot step, Consumer<Answer> answer);

    /**
     * Proposes a change of an in-sync set, batched with the changes of other extents. The identical
     * proposal is retried until it is answered. If the caller proposes the same change again
     * meanwhile, the two calls may get only one answer between them.
     */
    void propose(
            Command.MemberChange change,
            BiConsumer<Command.MemberChange, Answer.MemberResult> answer);

    /** Records a completed flush in the background, within seconds and batched with others. */
    default void flushed(ExtentFlush flush) {}

    /**
     * Whether {@link #idle} is supported. If so, coordinators must keep its records valid
     * (protocol.md, "Idle extents").
     */
    default boolean recordsIdleExtents() {
        return false;
    }

    /** Records in the background that an extent is flushed, and has no later change. */
    default void idle(ExtentFlush flush) {}

    /**
     * Requests a volume's lease for this process, without retrying. Fails with {@code HELD} if
     * another server holds the lease and that server's metadata session has not expired. A process
     * that already holds the lease is granted the same epoch again.
     */
    void acquire(VolumeId volume, Consumer<Answer> answer);

    /**
     * Reads a volume's current rows. The outer optional is empty if the metadata group is
     * unavailable, and the inner one if the volume does not exist.
     */
    void read(VolumeId volume, Consumer<Optional<Optional<VolumeView>>> view);

    /**
     * Reads the points that a snapshot lacks. Only an implementation whose views are abridged needs
     * to override this.
     */
    default void complete(SnapshotRow abridged, Reply<SnapshotRow> reply) {
        reply.done(abridged);
    }
}
