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
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One volume on this server: acquires its lease when a client attaches or a mirror is to be brought
 * back, and gives it back when its epoch has ended. On the volume's loop.
 *
 * <p>Guarantees that an epoch is used by one coordinator object only, for the life of the process
 * (H13).
 */
public final class VolumeHost {

    private final VolumeId id;
    private final LeaseContext context;
    private final LeaseWatcher watcher;
    private final UnflushedWrites unflushedWrites = new UnflushedWrites();
    private final MaintenanceBackoff maintenanceBackoff = new MaintenanceBackoff();

    /** Clients that wait for a grant, a takeover or the end of a handover. */
    private final List<Reply<Route>> waiting = new ArrayList<>();

    /** For messages; the id until rows of the volume were seen. */
    private String name;

    /** Whether the lease is wanted for the mirrors' sake only. */
    private boolean maintenanceOnly;

    /** Whether it is there for clones only. */
    private boolean deleted;

    /** Whether the metadata group is being asked for the lease; never during an epoch. */
    private boolean acquiring;

    /** The highest epoch that was granted to this process. */
    private long usedEpoch;

    /** The lease is not asked for before then, because no mirror was reached from here. */
    private long yieldUntil;

    /** From the grant until the coordinator steps down. */
    private Optional<ServedEpoch> epoch = Optional.empty();

    /** Of the last epoch, which it may outlive. No other begins meanwhile. */
    private Optional<Handover> handover = Optional.empty();

    VolumeHost(VolumeId id, LeaseContext context, LeaseWatcher watcher) {
        this.id = id;
        this.name = id.toString();
        this.context = context;
        this.watcher = watcher;
        this.yieldUntil = context.now();
    }

    /** What this server's clients of the volume have been acknowledged and not flushed. */
    public UnflushedWrites unflushedWrites() {
        return unflushedWrites;
    }

    VolumeId id() {
        return id;
    }

    String name() {
        return name;
    }

    void named(String now) {
        name = now;
    }

    Optional<ServedEpoch> epoch() {
        return epoch;
    }

    /** Whether a client could attach at once. */
    boolean serving() {
        return epoch.filter(ServedEpoch::serving).isPresent();
    }

    /**
     * Opens the volume for a client, taking it over if its lease can be had at once; else fails
     * with {@code HELD}.
     */
    public void attach(Reply<Route> reply) {
        maintenanceOnly = false;
        if (deleted) {
            reply.failed(ErrorCode.NOT_FOUND, "volume '" + name + "' was deleted");
        } else if (serving()) {
            reply.done(epoch.orElseThrow().attach());
        } else {
            waiting.add(reply);
            acquire();
        }
    }

    /** Forgets a client that no longer waits for {@link #attach}. */
    void withdraw(Reply<Route> reply) {
        waiting.remove(reply);
    }

    /**
     * Coordinates the volume if nobody does, so that its mirrors come back; less and less often if
     * that brings nothing. Clients that wait for the volume are not concerned.
     */
    public void care() {
        if (epoch.isPresent()) {
            // The tables know of no coordinator: this one may have been replaced, and never fenced
            // (H32).
            context.control()
                    .read(
                            id,
                            context.onLoop(
                                    rows -> rows.flatMap(view -> view).ifPresent(this::behind)));
        } else if (!acquiring && maintenanceBackoff.over(context.now())) {
            maintenanceOnly = true;
            acquire();
        }
    }

    void callRoll() {
        epoch.or(() -> handover.map(Handover::epoch)).ifPresent(ServedEpoch::callRoll);
    }

    private void acquire() {
        if (epoch.isPresent() || acquiring || handover.isPresent()) {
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
        if (answer instanceof Answer.LeaseGranted granted && granted.epoch() <= usedEpoch) {
            // The release of the epoch that was used up has not arrived: say it again.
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
        takeWaiting().forEach(reply -> reply.failed(code, message));
    }

    private List<Reply<Route>> takeWaiting() {
        List<Reply<Route>> taken = List.copyOf(waiting);
        waiting.clear();
        return taken;
    }

    private void coordinate(long granted, VolumeView view) {
        usedEpoch = granted;
        name = view.volume().name();
        deleted = view.volume().deleted();
        BlockCipher cipher;
        try {
            // Of one that is there for clones only, blocks are copied as they are.
            cipher = deleted ? BlockCipher.NONE : context.local().cipher(view.volume());
        } catch (StorageException e) { // the master key was taken away a moment ago
            context.release(id, granted);
            fail(e.code(), String.valueOf(e.getMessage()));
            return;
        }
        ServedEpoch next = new ServedEpoch(context, watcher, new Owner(), granted, view, cipher);
        epoch = Optional.of(next);
        next.begin(view);
    }

    /**
     * The volume's rows as they are now: its mirrors may be planned elsewhere, or its lease may
     * have been ended by an override.
     */
    public void replanned(VolumeView view) {
        if (epoch.isEmpty()) {
            // The lease may be this server's without its knowing: a grant's answer can be lost.
            acquire();
            return;
        }
        ServedEpoch current = epoch.get();
        if (current.staysIsolated(view)) {
            // This server would hold the lease for as long as it is alive, and serve nobody.
            yieldUntil = context.now() + IsolationTimer.timeout(context.local().timing());
            current.stepDown("none of its mirrors can be reached from this server");
            return;
        }
        deleted = view.volume().deleted();
        if (deleted) {
            takeWaiting().forEach(this::attach); // which refuses them
            current.loseAttachments();
        }
        current.replanned(view);
    }

    /** Somebody knows more of the volume than its coordinator, if that is here. */
    void behind(VolumeView view) {
        if (epoch.isPresent()) {
            replanned(view);
        }
    }

    /**
     * Hands the volume to another server, if it is still served here under this epoch. Without a
     * link to the successor nothing happens: the order is given again.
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

    private void handedOver() {
        handover = Optional.empty();
        fail(ErrorCode.HELD, "volume '" + name + "' is handed over to another server");
    }

    private final class Owner implements ServedEpoch.Owner {

        @Override
        public String name() {
            return name;
        }

        @Override
        public void serves() {
            // Each anew: the first client's requests may end the epoch.
            takeWaiting().forEach(VolumeHost.this::attach);
        }

        @Override
        public void ended(ServedEpoch ended) {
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
            if (!waiting.isEmpty()) {
                acquire();
            }
        }
    }
}
