package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.coordinator.Note;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.store.Standing;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentRow;

/**
 * The events of a run that a checker can observe. A checker judges by these events, not by the
 * opinion of the code under test. It overrides the methods that it needs and throws {@link
 * Violation}.
 */
interface Checker {

    /** A lease was granted. */
    default void granted(VolumeId volume, long epoch) {}

    /** A member change was applied by the metadata group. */
    default void changed(Command.MemberChange change, ExtentRow before, ExtentRow after) {}

    /** An operator's override has chosen the surviving mirror (P6). */
    default void overridden(ExtentRow row) {}

    /** A coordinator hands a message to the network. */
    default void sent(CoordinatorEpoch coordinatorEpoch, ServerId server, ToMirror message) {}

    /** A coordinator reports an event. */
    default void noted(CoordinatorEpoch coordinatorEpoch, Note note) {}

    /** A coordinator has stepped down. */
    default void resigned(CoordinatorEpoch coordinatorEpoch) {}

    /** A device is about to replace a mirror's persistent state. */
    default void persisted(ModelMirror mirror, Standing next) {}

    /** A device is about to append a record that continues the journal. */
    default void appending(ModelMirror mirror, JournalRecord record) {}

    /** A device has appended a record. */
    default void appended(ModelMirror mirror, JournalRecord record) {}

    /** A device is asked for changes that it no longer keeps. */
    default void forgotten(ModelMirror mirror, long from) {}

    /** A device is about to drop a mirror. */
    default void dropped(ModelMirror mirror) {}

    /** A fault has damaged a version of a block. */
    default void damaged(ModelMirror mirror, int block) {}

    /** A client's request has arrived at the process that it is connected to. */
    default void asked(Attempt attempt, long connection) {}

    /** A coordinator has answered a request of any kind. */
    default void served(CoordinatorEpoch coordinatorEpoch) {}

    /** A coordinator has completed a write. */
    default void executed(CoordinatorEpoch coordinatorEpoch, Op.Write write) {}

    /** A coordinator has completed a flush that it received at tick {@code begun}. */
    default void flushed(CoordinatorEpoch coordinatorEpoch, long begun) {}

    /** A reply from the coordinator of an epoch is being sent to a client. */
    default void answered(long epoch, Attempt attempt, Result result) {}

    /** A client has received a reply. */
    default void completed(Client client, Attempt attempt, Result result) {}

    /** An extent had a lossy activation. */
    default void lost(ExtentId extent) {}

    /** Time has passed since the last sample. */
    default void sampled() {}

    /** All faults have ended, the clients have stopped, and nothing is in flight. */
    default void quiet() {}
}
