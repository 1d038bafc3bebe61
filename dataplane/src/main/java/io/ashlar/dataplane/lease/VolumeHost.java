package io.ashlar.dataplane.lease;

import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.forward.Route;
import io.ashlar.dataplane.forward.UnflushedWrites;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Manages one volume's lease on this server. It acquires the lease when a client attaches or a
 * mirror needs a resync, and releases the lease when the epoch ends. Runs on the volume's loop.
 *
 * <p>It never creates two coordinators for the same epoch (protocol.md, hazard H13).
 */
public final class VolumeHost {

    /** Limits the backoff after failed handovers to 64 times the delay. */
    private static final int MAX_FAILED_HANDOVERS = 6;

    /** A lease that returns within this time after it was given up is not given up again. */
    private static final long YIELD_MEMORY_NANOS = Duration.ofSeconds(30).toNanos();

    /** A client that is attaching through the given server. */
    private record Waiter(ServerId through, Reply<Route> reply) {}

    private final VolumeId id;
    private final LeaseContext context;
    private final LeaseWatcher watcher;
    private final UnflushedWrites unflushedWrites = new UnflushedWrites();
    private final MaintenanceBackoff maintenanceBackoff = new MaintenanceBackoff();

    /** Clients that wait for a lease grant, a takeover or the end of a handover. */
    private final List<Waiter> waiting = new ArrayList<>();

    /** The other servers that were waiting at the last call of {@link #expireWaiters}. */
    private List<Waiter> waitedBefore = List.of();

    /** The name for messages; the id until the volume's rows have been read. */
    private String name;

    /** The volume's former names in the newest rows that were read. */
    private List<String> formerNames = List.of();

    /** The lease epoch of the row that the names are from. */
    private long namesEpoch;

    /** The number of extents in that row. */
    private int extents;

    /** Whether the lease is wanted only to maintain mirrors, not for clients. */
    private boolean maintenanceOnly;

    /** Whether the volume was deleted and is kept only for its clones. */
    private boolean deleted;

    /** Whether the volume no longer exists. This host then never starts another epoch. */
    private boolean removed;

    /** Whether a lease request is in flight. Never true during an epoch. */
    private boolean acquiring;

    /** Whether only other servers asked for the current epoch, as in a handover to this one. */
    private boolean receivedHandover;

    /** The number of consecutive handovers from this server that no successor confirmed. */
    private int failedHandovers;

    /** The highest epoch that was granted to this process. */
    private long usedEpoch;

    /** The lease is not requested before this time, because no mirror was reachable from here. */
    private long yieldUntil;

    /** Whether the lease was ever given up for that reason. */
    private boolean yielded;

    /** Present from the grant until the coordinator steps down. */
    private Optional<ServedEpoch> epoch = Optional.empty();

    /**
     * The handover of the last epoch, which may continue after that epoch has ended. No new epoch
     * starts during a handover.
     */
    private Optional<Handover> handover = Optional.empty();

    VolumeHost(VolumeId id, LeaseContext context, LeaseWatcher watcher) {
        this.id = id;
        this.name = id.toString();
        this.context = context;
        this.watcher = watcher;
        this.yieldUntil = context.now();
    }

    /** Returns the unflushed writes of this server's clients of the volume. */
    public UnflushedWrites unflushedWrites() {
        return unflushedWrites;
    }

    VolumeId id() {
        return id;
    }

    String name() {
        return name;
    }

    int extents() {
        return extents;
    }

    /** Ignores a row from an earlier epoch, which may have a name that was freed since. */
    void named(VolumeRow row) {
        if (row.lease().epoch() >= namesEpoch) {
            namesEpoch = row.lease().epoch();
            name = row.name();
            formerNames = row.formerNames();
            extents = row.extents().size();
        }
    }

    /** Returns an earlier row of the volume with the names that were read last. */
    VolumeRow withNewestNames(VolumeRow row) {
        return row.withNames(name, formerNames);
    }

    Optional<ServedEpoch> epoch() {
        return epoch;
    }

    /** Whether a client could attach at once. */
    boolean serving() {
        return epoch.filter(ServedEpoch::serving).isPresent();
    }

    /**
     * Opens the volume for a client, taking it over if the lease is free. Fails with {@code HELD}
     * otherwise.
     */
    public void attach(Reply<Route> reply) {
        attach(context.local().server(), reply);
    }

    /** Opens the volume for a client of the given server. */
    void attach(ServerId through, Reply<Route> reply) {
        maintenanceOnly = false;
        if (deleted || removed) {
            reply.failed(ErrorCode.NOT_FOUND, "volume '" + name + "' was deleted");
        } else if (serving()) {
            reply.done(epoch.orElseThrow().attach(through));
        } else {
            waiting.add(new Waiter(through, reply));
            acquire();
        }
    }

    private void attachWaiting() {
        takeWaiting().forEach(waiter -> attach(waiter.through(), waiter.reply()));
    }

    /** Forgets a client that no longer waits for {@link #attach}. */
    void withdraw(Reply<Route> reply) {
        waiting.remove(new Waiter(context.local().server(), reply));
    }

    /**
     * Rejects the other servers that have waited since the previous call. Each has given up long
     * ago, and its later attempts queue up behind this one.
     */
    void expireWaiters() {
        for (Waiter waiter : waitedBefore) {
            if (waiting.remove(waiter)) {
                waiter.reply()
                        .failed(ErrorCode.UNAVAILABLE, "volume '" + name + "' is not served yet");
            }
        }
        waitedBefore = waiting.stream().filter(one -> !context.isSelf(one.through())).toList();
    }

    /** Ends the epoch and rejects all clients, because the volume no longer exists. */
    void remove() {
        removed = true;
        attachWaiting();
        epoch.ifPresent(current -> current.stepDown("the volume was deleted"));
    }

    /**
     * Takes over a volume that has no coordinator, so that its mirrors are resynced or repaired.
     * Attempts without progress back off. The backoff does not apply to clients.
     */
    public void care() {
        if (epoch.isPresent()) {
            // This call means that the metadata shows no coordinator. So the local one may have
            // lost its lease without being fenced (H32).
            context.read(id, view -> view.ifPresent(this::behind));
        } else if (!acquiring && maintenanceBackoff.over(context.now())) {
            maintenanceOnly = true;
            acquire();
        }
    }

    /**
     * Takes the volume over if the metadata shows a lease of this process that it does not know of.
     * A request that arrives after its retry was answered causes such a grant (H40). The epoch then
     * ends like any other, which releases the lease.
     */
    public void leaseFound(long granted) {
        if (granted > usedEpoch && !acquiring) {
            care();
        }
    }

    void callRoll() {
        epoch.or(() -> handover.map(Handover::epoch)).ifPresent(ServedEpoch::callRoll);
    }

    private void acquire() {
        if (removed || epoch.isPresent() || acquiring || handover.isPresent()) {
            return;
        }
        if (yieldUntil - context.now() > 0) {
            fail(
                    ErrorCode.HELD,
                    "the mirrors of volume '" + name + "' cannot be reached from this server");
            return;
        }
        acquiring = true;
        askForLease();
    }

    private void askForLease() {
        context.control().acquire(id, context.onLoop(this::answered));
    }

    private void answered(Answer answer) {
        if (removed) {
            return;
        }
        if (answer instanceof Answer.LeaseGranted granted && granted.epoch() <= usedEpoch) {
            // The metadata group granted an epoch that was already used, so it has not received
            // that epoch's release. Send the release again.
            context.release(id, granted.epoch(), this::askForLease);
            return;
        }
        acquiring = false;
        switch (answer) {
            case Answer.LeaseGranted granted -> coordinate(granted.epoch(), granted.view());
            case Answer.Rejected rejected -> fail(rejected.code(), rejected.message());
            default -> fail(ErrorCode.UNAVAILABLE, "the metadata group answered " + answer);
        }
    }

    private void fail(ErrorCode code, String message) {
        takeWaiting().forEach(waiter -> waiter.reply().failed(code, message));
    }

    private List<Waiter> takeWaiting() {
        List<Waiter> taken = List.copyOf(waiting);
        waiting.clear();
        return taken;
    }

    private void coordinate(long granted, VolumeView view) {
        usedEpoch = granted;
        receivedHandover =
                !waiting.isEmpty()
                        && waiting.stream().noneMatch(waiter -> context.isSelf(waiter.through()));
        named(view.volume());
        deleted = view.volume().deleted();
        BlockCipher cipher;
        try {
            // The blocks of a deleted volume are only copied, so it needs no key.
            cipher = deleted ? BlockCipher.NONE : context.local().cipher(view.volume());
        } catch (StorageException e) { // the master key was just removed
            context.release(id, granted);
            fail(e.code(), String.valueOf(e.getMessage()));
            return;
        }
        ServedEpoch next = new ServedEpoch(context, watcher, this, granted, view, cipher);
        epoch = Optional.of(next);
        if (yielded && context.now() - yieldUntil < YIELD_MEMORY_NANOS) {
            next.coordinator().trustOwnLink(); // no other server has done better
        }
        next.begin(view);
    }

    /**
     * Applies the volume's current rows. Mirrors may have been moved, or an override may have ended
     * the lease.
     */
    public void replanned(VolumeView view) {
        if (epoch.isEmpty()) {
            // This server may hold the lease without knowing it, if the grant's answer was lost.
            acquire();
            return;
        }
        if (handover.filter(begun -> begun.expects(view.volume().lease())).isPresent()) {
            return;
        }
        ServedEpoch current = epoch.get();
        if (current.staysIsolated(view)) {
            // Give up the lease. Otherwise this server would keep it for as long as it runs,
            // without being able to serve any client.
            yieldUntil = context.now() + IsolationTimer.timeout(context.local().timing());
            yielded = true;
            current.stepDown("its mirrors on other servers cannot be reached from this server");
            return;
        }
        deleted = view.volume().deleted();
        if (deleted) {
            attachWaiting(); // which rejects them
            current.loseAttachments();
        }
        current.replanned(view);
    }

    /** Applies rows that may be newer than the local coordinator's, if there is one. */
    void behind(VolumeView view) {
        if (epoch.isPresent()) {
            replanned(view);
        }
    }

    /**
     * Hands the volume over to another server, if it is still served here under the epoch {@code
     * ending}. Does nothing while there is no link to that server; the metadata group will request
     * the handover again.
     */
    public void handOver(long ending, ServerId to) {
        boolean here = serving() && ending == usedEpoch && handover.isEmpty();
        if (here && !context.isSelf(to) && context.port().want(to)) {
            Handover begun = new Handover(context, epoch.orElseThrow(), to, this::handedOver);
            handover = Optional.of(begun);
            watcher.happened(begun.epoch(), "handing epoch " + ending + " over to server " + to);
            begun.begin();
        }
    }

    /**
     * Returns the lease if it should follow its clients. Each failed handover doubles the delay.
     */
    Optional<MisplacedLease> misplaced(Duration delay, Predicate<ServerId> inService) {
        return serving() && handover.isEmpty()
                ? epoch.orElseThrow().misplaced(delay.toNanos() << failedHandovers, inService)
                : Optional.empty();
    }

    /** Hands the volume over to the server of its clients, if they are still there. */
    public void followClients(MisplacedLease lease) {
        if (epoch.flatMap(current -> current.locality().onlyServer())
                .equals(Optional.of(lease.target()))) {
            handOver(lease.epoch(), lease.target());
        }
    }

    private void handedOver() {
        failedHandovers =
                handover.orElseThrow().succeeded()
                        ? 0
                        : Math.min(failedHandovers + 1, MAX_FAILED_HANDOVERS);
        handover = Optional.empty();
        fail(ErrorCode.HELD, "volume '" + name + "' is handed over to another server");
    }

    /** Called when clients can attach. */
    void serves() {
        if (receivedHandover) {
            epoch.orElseThrow().locality().handedOver(context.now());
        }

        // Attach each separately: the first client's requests may end the epoch.
        attachWaiting();
    }

    /** Called when the coordinator has stepped down, before its clients are told. */
    void ended(ServedEpoch ended) {
        epoch = Optional.empty();
        if (maintenanceOnly) {
            maintenanceBackoff.ended(ended.useful(), context.now());
        }
        maintenanceOnly = false;
        if (handover.isPresent()) {
            handover.get().epochEnded();
            return;
        }
        context.release(id, usedEpoch);
        ended.loseAttachments();
        ended.reportEnd();
        if (!waiting.isEmpty()) {
            acquire();
        }
    }
}
