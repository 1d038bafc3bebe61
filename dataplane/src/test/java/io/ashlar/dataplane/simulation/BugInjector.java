package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.forward.FailoverVolume;
import io.ashlar.dataplane.forward.Route;
import io.ashlar.dataplane.message.FromHolder;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.ToHolder;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.net.wire.Identity;
import io.ashlar.dataplane.source.SourceConnection;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredGeneration;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.model.Avoided;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The interception points at which a protocol bug can be planted, between the code under test and
 * its environment. The defaults pass everything through; a planted bug overrides some of them.
 */
interface BugInjector {

    /** No bug. */
    BugInjector NONE = new BugInjector() {};

    /** No bug, and no records of idle extents, which would change the course of a stored seed. */
    BugInjector WITHOUT_IDLE_RECORDS = new BugInjector() {};

    /** The metadata leader executes a command of its own, or an operator's. */
    default Answer decides(Catalog catalog, Command command) {
        return catalog.submit(command);
    }

    /** The nonce of a new process. */
    default long nonce(Server server, long drawn) {
        return drawn;
    }

    /** The device generation that a starting process stores. */
    default StoredGeneration stores(StoredGeneration next) {
        return next;
    }

    /** A cloned machine, or the process that it replaced, registers. */
    default Command.RegisterServer registers(Command.RegisterServer command) {
        return command;
    }

    /** The state that recovery reports for a mirror. */
    default StoredMirror recovered(StoredMirror stored) {
        return stored;
    }

    /** A coordinator sends a message. */
    default void send(CoordinatorEpoch from, Link link, ToMirror message) {
        link.send(message);
    }

    /** A coordinator's message arrives at a process with mirrors. */
    default void arrive(ServerProcess at, long link, ToMirror message) {
        at.received(link, message);
    }

    /** A mirror's reply arrives at its coordinator. */
    default void deliver(CoordinatorEpoch to, FromMirror message) {
        to.received(message);
    }

    /** The devices that a process takes for slow. */
    default Set<DeviceId> slow(Set<DeviceId> marked) {
        return marked;
    }

    /** What a process takes the leader's advice to be. */
    default Avoided avoided(Avoided advised) {
        return advised;
    }

    /** The servers that a process takes for alive. */
    default Set<ServerId> alive(Set<ServerId> servers) {
        return servers;
    }

    /** A mirror answers. */
    default void say(MirrorShell from, Link link, FromMirror reply) {
        link.reply(reply);
    }

    /** The identity that a lease holder sees for the process at the other end of a link. */
    default Identity identity(ForwardLink link, Identity said) {
        return said;
    }

    /** A process forwards a request. */
    default void forward(FrontEnd from, ForwardLink link, ToHolder message) {
        link.ask(message);
    }

    /** A forwarded request arrives at the lease holder. */
    default void forwarded(FrontEnd at, ForwardLink link, ToHolder message) {
        at.hostedSessions().received(link, message);
    }

    /** The reply to a forwarded request arrives. */
    default void returned(FrontEnd at, ServerId holder, FromHolder message) {
        at.forwarder().received(holder, message);
    }

    /** A client attaches, perhaps after using another process. */
    default void arrive(FailoverVolume at, Reply<Done> reply) {
        at.arrive(reply);
    }

    /** Whether a process promises to sync the first change of an idle extent. */
    default boolean announces(boolean syncs) {
        return syncs;
    }

    /** A coordinator reports an idle extent. */
    default void idle(RetriedCommand report) {
        report.begin();
    }

    /** A client's connection switches to another route. */
    default Route route(ClientConnection to, Route found) {
        return found;
    }

    /** Whether a path's challenge is sent to its host. Otherwise it counts as answered. */
    default boolean challenges(PathConnection path) {
        return true;
    }

    /** A mirror submits a request to its device. */
    default void submit(MirrorShell from, StoreRequest request, Consumer<StoreAnswer> answer) {
        from.process().server().device().submit(from.id(), request, answer);
    }

    /** Whether a coordinator copies its clone's inherited blocks, now that this is due. */
    default boolean copiesOrigin(CoordinatorEpoch by) {
        return true;
    }

    /** A runner connects to the coordinator of a volume with an external source. */
    default SourceConnection source(ModelRunner runner) {
        return runner;
    }

    /** A process releases a lease. */
    default void release(RetriedCommand retriedCommand, Consumer<Answer> answer) {
        retriedCommand.begin();
    }

    /** A client learns that its attachment is over. */
    default void lost(CoordinatorEpoch at, Runnable tell) {
        tell.run();
    }

    /** The link to a server came up or went down. */
    default void linked(FrontEnd at, ServerId server, boolean up) {
        at.leases().linked(server, up);
    }

    /** A coordinator proposes. */
    default void propose(
            CoordinatorEpoch from, Command.MemberChange change, RetriedCommand retriedCommand) {
        retriedCommand.begin();
    }

    /** The command that starts a move in the extent with this row. */
    default Command startsMove(Command.MoveMirrors move, ExtentRow row) {
        return move;
    }

    /** A server sends this report with its heartbeat. */
    default ServerReport reports(ServerReport report) {
        return report;
    }

    /** The servers' reports, as the leader's repairs see them. */
    default Map<ServerId, ServerReport> repairsSee(Map<ServerId, ServerReport> reports) {
        return reports;
    }

    /** Proposals reach the metadata group. */
    default Command.ChangeMembers arrived(MetadataGroup at, Command.ChangeMembers members) {
        return members;
    }

    /** Whether all coordinators of a group snapshot have reached a stage. */
    default boolean reached(List<SnapshotRow> group, SnapshotGroup.Stage stage) {
        return SnapshotGroup.reached(group, stage);
    }

    /** A coordinator is about to be told that all have reached its stage. */
    default void advanced(CoordinatorEpoch to, Command.AdvanceSnapshot step) {}

    /** A coordinator aborts a group snapshot. */
    default void giveUp(Command.GiveUpSnapshot snapshot, RetriedCommand retriedCommand) {
        retriedCommand.begin();
    }

    /** The metadata group answers a query. */
    default Answer told(Query query, Answer answer) {
        return answer;
    }

    /** The metadata group answers. */
    default Answer answer(Command command, Answer answer) {
        return answer;
    }
}
