package io.ashlar.dataplane.simulation;

import io.ashlar.common.config.HostPort;
import io.ashlar.dataplane.store.StoredGeneration;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.FlushedPosition;
import io.ashlar.metadata.model.InSyncMirror;
import io.ashlar.metadata.model.LossHistory;
import java.util.List;
import java.util.Optional;

/** Planted bugs in the detection of restored and cloned machines. */
final class RollbackBugs {
    private RollbackBugs() {}

    /** A device's generation is never compared. */
    static final class NoGeneration implements BugInjector {
        @Override
        public StoredGeneration stores(StoredGeneration next) {
            return next.reported();
        }
    }

    /** Neither coordinators nor servers learn the flushed positions. */
    static final class NoFlushedPosition extends MetadataBugs.OtherRows {
        @Override
        ExtentRow other(ExtentRow r) {
            return new ExtentRow(
                    r.id(),
                    r.volume(),
                    r.index(),
                    r.mirrors(),
                    r.inSync(),
                    r.setVersion(),
                    r.history(),
                    r.lossyActivations(),
                    r.lossesTold(),
                    r.retiring(),
                    r.planVersion(),
                    r.overrides(),
                    FlushedPosition.NONE,
                    r.rolledBack(),
                    LossHistory.NONE,
                    Optional.empty());
        }

        @Override
        public Answer told(Query query, Answer answer) {
            return answer instanceof Answer.InSyncMirrors page
                    ? new Answer.InSyncMirrors(
                            page.mirrors().stream()
                                    .map(m ->
                                            new InSyncMirror(
                                                    m.mirror(),
                                                    m.volume(),
                                                    m.setVersion(),
                                                    FlushedPosition.NONE))
                                    .toList(),
                            page.next())
                    : answer;
        }
    }

    /** A cloned machine's address is not compared with that of the live server. */
    static final class AnyAddress implements BugInjector {
        @Override
        public Command.RegisterServer registers(Command.RegisterServer c) {
            return new Command.RegisterServer(
                    c.server(),
                    c.identity(),
                    c.nonce(),
                    c.zone(),
                    new HostPort("127.0.0.1", c.peerAddress().port()),
                    c.nbdAddress(),
                    c.devices());
        }
    }

    /** The generation with which a replaced process comes back is not compared. */
    static final class AnyGeneration implements BugInjector {
        @Override
        public Command.RegisterServer registers(Command.RegisterServer c) {
            List<Command.OfferedDevice> devices =
                    c.devices().stream()
                            .map(d ->
                                    new Command.OfferedDevice(d.id(), d.path(), d.capacityBytes()))
                            .toList();
            return c.peerAddress().host().equals("127.0.0.1")
                    ? new Command.RegisterServer(
                            c.server(),
                            c.identity(),
                            c.nonce(),
                            c.zone(),
                            c.peerAddress(),
                            c.nbdAddress(),
                            devices)
                    : c;
        }
    }
}
