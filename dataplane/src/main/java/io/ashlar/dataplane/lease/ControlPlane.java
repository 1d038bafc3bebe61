package io.ashlar.dataplane.lease;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.VolumeView;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** What a shard asks of the metadata group. Thread-safe; answers come on any thread. */
public interface ControlPlane {

    /** Sends the command again and again until it is answered. */
    void submit(Command command, Consumer<Answer> answer);

    /**
     * Tells how far a snapshot of several volumes is, and answers with {@code Done} as soon as all
     * of them are as far; else with why they never will be.
     */
    void advance(Command.AdvanceSnapshot step, Consumer<Answer> answer);

    /**
     * Proposes a change of an in-sync set, batched with those of other extents; repeated
     * identically until it is answered. A change that is proposed again meanwhile may be answered
     * only once.
     */
    void propose(
            Command.MemberChange change,
            BiConsumer<Command.MemberChange, Answer.MemberResult> answer);

    /**
     * Has a completed flush recorded within seconds, batched with others. No caller waits for it.
     */
    default void flushed(ExtentFlush flush) {}

    /**
     * Asks once for the lease of a volume for this process; {@code HELD} if another server that is
     * alive, or has not been gone for long enough, has it. A process that has the lease is granted
     * the same epoch again.
     */
    void acquire(VolumeId volume, Consumer<Answer> answer);

    /**
     * The rows of a volume as they are now: none if there is no such volume. Empty if that cannot
     * be learnt now.
     */
    void read(VolumeId volume, Consumer<Optional<Optional<VolumeView>>> view);
}
