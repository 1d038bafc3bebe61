package io.ashlar.dataplane.shard;

import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.coordinator.CoordinatorPort;
import io.ashlar.dataplane.coordinator.CopyBudget;
import io.ashlar.dataplane.coordinator.Note;
import io.ashlar.dataplane.coordinator.Redundancy;
import io.ashlar.dataplane.coordinator.VolumeCoordinator;
import io.ashlar.dataplane.forward.Route;
import io.ashlar.dataplane.forward.UnflushedWrites;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.volume.Admission;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One volume on this server: acquires its lease when a client attaches or a mirror is to be brought
 * back, runs its coordinator, and lets the lease go when nobody needs it. On the shard's loop.
 *
 * <p>Guarantees that an epoch is used by one coordinator object only, for the life of the process.
 */
public final class VolumeHost {

    private static final Logger LOG = LoggerFactory.getLogger(VolumeHost.class);

    /** An idle coordinator keeps its lease this long, for the client that comes right back. */
    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(1000);

    /** For a successor that has ended an epoch to serve before the clients look for themselves. */
    private static final long PASS_ON_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);

    private final VolumeId id;
    private String name;
    private final Shard shard;
    private final Set<Attachment> attachments = new LinkedHashSet<>();
    private final UnflushedWrites unflushedWrites = new UnflushedWrites();
    private final List<Reply<Route>> waiting = new ArrayList<>();
    private final CareBackoff careBackoff = new CareBackoff();
    private boolean caring;

    /** Whether it is there for clones only. */
    private boolean deleted;

    private boolean encrypted;

    private boolean acquiring;
    private Optional<ServerId> successor = Optional.empty();
    private long usedEpoch;
    private long leftToOthersUntil = System.nanoTime();
    private @Nullable Service service;
    private long neededAt = System.nanoTime();

    VolumeHost(VolumeId id, String name, Shard shard) {
        this.id = id;
        this.name = name;
        this.shard = shard;
    }

    /** What this server's clients of the volume have been acknowledged and not flushed. */
    UnflushedWrites unflushedWrites() {
        return unflushedWrites;
    }

    VolumeId id() {
        return id;
    }

    String name() {
        return name;
    }

    /**
     * Opens the volume for a client, taking it over if its lease can be had at once; else fails
     * with {@code HELD}.
     */
    public void attach(Reply<Route> reply) {
        neededAt = System.nanoTime();
        caring = false;
        Service now = service;
        if (deleted) {
            reply.failed(ErrorCode.NOT_FOUND, "volume '" + name + "' was deleted");
        } else if (now != null && serving()) {
            reply.done(route(now));
        } else {
            waiting.add(reply);
            acquire();
        }
    }

    /** Whether a client could attach at once. */
    public boolean serving() {
        Service now = service;
        return now != null && now.serving;
    }

    private void refuseIfDeleted() {
        if (deleted) {
            fail(ErrorCode.NOT_FOUND, "volume '" + name + "' was deleted");
            loseAttachments();
        }
    }

    void named(String now) {
        name = now;
    }

    /**
     * Coordinates the volume if nobody does, so that its mirrors come back; less and less often if
     * that brings nothing. Who waits for the volume is not concerned.
     */
    public void care() {
        if (service == null && !acquiring && careBackoff.over(System.nanoTime())) {
            caring = true;
            acquire();
        }
    }

    private Route route(Service now) {
        Attachment attachment = new Attachment(now.info, shard.loop(), now.bytes, this, now.limit);
        attachments.add(attachment);
        return new Route(
                attachment, shard.local().server(), usedEpoch, losses(), untold(), now.admission);
    }

    /** A client is new here; {@code settled} runs when nothing older of it is under way. */
    void arrived(Runnable settled) {
        shard.hostedSessions().arrived(id, settled);
    }

    void callRoll() {
        List.copyOf(attachments).forEach(Attachment::callRoll);
    }

    void detached(Attachment attachment) {
        attachments.remove(attachment);
        neededAt = System.nanoTime();
    }

    private void acquire() {
        if (service != null || acquiring || successor.isPresent()) {
            return;
        }
        if (leftToOthersUntil - System.nanoTime() > 0) {
            fail(ErrorCode.HELD, "the mirrors of volume '" + name + "' are not reached from here");
            return;
        }
        acquiring = true;
        shard.control()
                .acquire(id, usedEpoch, answer -> shard.loop().execute(() -> acquired(answer)));
    }

    private void acquired(Answer answer) {
        acquiring = false;
        switch (answer) {
            case Answer.LeaseGranted granted -> coordinate(granted.epoch(), granted.view());
            case Answer.Rejected rejected -> fail(rejected.code(), rejected.message());
            default -> fail(ErrorCode.UNAVAILABLE, "the metadata group answered " + answer);
        }
    }

    private void fail(ErrorCode code, String message) {
        List<Reply<Route>> failed = List.copyOf(waiting);
        waiting.clear();
        failed.forEach(reply -> reply.failed(code, message));
    }

    private void coordinate(long epoch, VolumeView view) {
        if (epoch <= usedEpoch) {
            throw new IllegalStateException("epoch " + epoch + " of volume " + id + " again");
        }
        usedEpoch = epoch;
        name = view.volume().name();
        deleted = view.volume().deleted();
        encrypted = view.volume().policy().key().isPresent();
        BlockCipher cipher;
        try {
            // Of one that is there for clones only, blocks are copied as they are.
            cipher = deleted ? BlockCipher.NONE : shard.local().cipher(view.volume());
        } catch (StorageException e) { // the master key was taken away a moment ago
            shard.control().submit(new Command.ReleaseLease(id, self(), epoch), answer -> {});
            fail(e.code(), String.valueOf(e.getMessage()));
            return;
        }
        neededAt = System.nanoTime();
        LOG.info("volume {}: taking over under epoch {}", name, epoch);
        Port port = new Port();
        CopyBudget budget = new CopyBudget(shard.local().copies().forOneVolume(), port.now());
        Optional<Parentage> parentage =
                view.volume().origin().map(from -> new Parentage(new OriginBlocks(shard, from)));
        VolumeCoordinator coordinator =
                new VolumeCoordinator(
                        shard.local().cluster(),
                        epoch,
                        view,
                        shard.local().server(),
                        shard.local().timing(),
                        budget,
                        port,
                        parentage.map(Parentage::origin));
        ExportInfo export =
                new ExportInfo(name, view.volume().sizeBytes(), Optional.of(view.volume().id()));
        service =
                new Service(
                        coordinator,
                        cipher,
                        budget,
                        shard.local().copies(),
                        export,
                        parentage,
                        Admission.of(view.volume().publications()),
                        view.volume().policy().limits());
        shard.coordinates(this, mirrors(view));
        for (ServerId server : List.copyOf(coordinator.servers())) {
            link(coordinator, server);
        }
    }

    void received(FromMirror message) {
        Service now = service;
        if (now != null) {
            guarded(now, () -> now.coordinator.received(message));
        }
    }

    void linked(ServerId server, boolean up) {
        Service now = service;
        if (now != null && now.coordinator.servers().contains(server)) {
            if (up) {
                now.cutOff.over(); // while all is well nobody asks how it is
            }
            guarded(now, () -> now.coordinator.link(server, up && knowsKeys(server)));
        }
    }

    /**
     * A broken invariant fences the volume: this epoch answers nothing more, the next may go on.
     */
    private void guarded(Service now, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("volume {}: broken invariant under epoch {}", name, usedEpoch, e);
            now.coordinator.resign("a broken invariant: " + e);
        }
    }

    void tick() {
        Service now = service;
        if (now == null) {
            return;
        }
        now.share(now.copies());
        guarded(now, now.coordinator::tick);
        if (now.serving && service == now) {
            guarded(now, () -> now.inherit(this::inherited));
        }
        // A takeover may take longer than an idle lease is kept: what it is for begins after it.
        boolean needed =
                !now.serving
                        || !attachments.isEmpty()
                        || !waiting.isEmpty()
                        || now.copies()
                        || now.coordinator.takingSnapshots();
        if (needed) {
            neededAt = System.nanoTime();
        } else if (System.nanoTime() - neededAt > LINGER_NANOS) {
            stepDown("nobody needs it");
        }
    }

    /** All that the volume inherited is on its own mirrors: the origin is told to go. */
    private void inherited() {
        long epoch = usedEpoch;
        shard.control()
                .submit(
                        new Command.OriginCopied(id, epoch),
                        answer -> shard.execute(() -> standsAlone(epoch, answer)));
    }

    private void standsAlone(long epoch, Answer answer) {
        Service now = service;
        if (answer instanceof Answer.Done && now != null && now.coordinator.epoch() == epoch) {
            LOG.info("volume {}: stands alone, everything inherited is copied", name);
            guarded(now, now::standsAlone);
        }
    }

    /** Whether mirrors of it are about to come or go, or are missing. */
    public boolean unsettled() {
        Service now = service;
        return now != null && now.coordinator.unsettled();
    }

    /**
     * The volume's rows as they are now: its mirrors may be planned elsewhere, or its lease may
     * have been ended by an override.
     */
    public void replanned(VolumeView view) {
        Service now = service;
        if (now == null) {
            // The lease is this server's, perhaps without its knowing: a grant's answer can be
            // lost.
            acquire();
            return;
        }
        if (now.cutOff.lasts(now.coordinator.cutOff(view), shard.local().timing())) {
            // This server would hold the lease for as long as it is alive, and serve nobody.
            leftToOthersUntil = System.nanoTime() + CutOff.patience(shard.local().timing());
            stepDown("none of its mirrors can be reached from here");
            return;
        }
        deleted = view.volume().deleted();
        refuseIfDeleted();
        if (view.volume().origin().isPresent()) {
            now.parentage.ifPresent(Parentage::look);
        } else {
            now.standsAlone();
        }
        if (view.volume().lease().epoch() == usedEpoch && view.volume().outgrown()) {
            // An epoch has one size, one list of who may use the volume (H31), and one policy.
            stepDown("it has changed");
            return;
        }
        Set<ServerId> before = new HashSet<>(now.coordinator.servers());
        guarded(now, () -> now.coordinator.replanned(view));
        if (service != now) {
            return;
        }
        shard.coordinates(this, mirrors(view));
        for (ServerId server : List.copyOf(now.coordinator.servers())) {
            if (!before.contains(server)) {
                link(now.coordinator, server);
            }
        }
    }

    /** Somebody knows more of the volume than its coordinator, if that is here. */
    void behind(VolumeView view) {
        if (service != null) {
            replanned(view);
        }
    }

    private static List<MirrorId> mirrors(VolumeView view) {
        return view.extents().stream().flatMap(e -> e.mirrors().stream()).toList();
    }

    private void link(VolumeCoordinator coordinator, ServerId server) {
        boolean up = server.equals(shard.local().server()) || shard.links().want(server);
        coordinator.link(server, up && knowsKeys(server));
    }

    /** An older version loses the key that is to lie beside a mirror: it is as good as gone. */
    private boolean knowsKeys(ServerId server) {
        return !encrypted || shard.links().keepsSnapshots(server);
    }

    /** Lets the volume go. */
    void stepDown(String why) {
        Service now = service;
        if (now != null) {
            now.coordinator.resign(why);
        }
    }

    /** How the volume stands here; empty if this server does not coordinate it. */
    public List<ExtentRow> coordinated() {
        Service now = service;
        return now == null
                ? List.of()
                : now.coordinator.status().stream()
                        .map(VolumeCoordinator.ExtentStatus::row)
                        .toList();
    }

    /** How many mirrors it has; empty if this server does not coordinate it. */
    Optional<Redundancy> redundancy() {
        return Optional.ofNullable(service).map(now -> now.coordinator.redundancy());
    }

    VolumeReading reading(Redundancy redundancy) {
        long limited =
                Optional.ofNullable(service)
                        .flatMap(now -> now.limit)
                        .map(RateLimit::rested)
                        .orElse(0L);
        return VolumeReading.of(serving(), usedEpoch, redundancy, limited);
    }

    /** How often this volume has gone on after a power cut of every in-sync mirror. */
    private long losses() {
        return coordinated().stream().mapToLong(ExtentRow::lossyActivations).sum();
    }

    private boolean untold() {
        return coordinated().stream().anyMatch(ExtentRow::lossUntold);
    }

    // ---- handover ----

    /**
     * Hands the volume to another server, which takes it over from a coordinator that serves on: 1.
     * the lease is released; 2. the successor acquires it, connects to the mirrors and fences each;
     * 3. the first fence ends the epoch here, and with it what the mirrors have promised; 4. when
     * the successor serves, the attachments are lost, so that whoever asks again finds it. Clients
     * wait from 3 to 4. Without a link to the successor nothing happens: the order is given again.
     */
    void handOver(long epoch, ServerId to) {
        boolean here = serving() && epoch == usedEpoch && successor.isEmpty();
        if (!here || to.equals(self().server()) || !shard.links().want(to)) {
            return;
        }
        LOG.info("volume {}: epoch {} is to end, for server {}", name, usedEpoch, to);
        successor = Optional.of(to);
        shard.control()
                .submit(
                        new Command.ReleaseLease(id, self(), epoch),
                        answer -> shard.execute(() -> passOn(epoch, to)));
    }

    private void passOn(long epoch, ServerId to) {
        if (successor.isPresent() && epoch == usedEpoch) { // else somebody else was first
            shard.forwarder().open(id, name, to, thenLeave(() -> settle(epoch)));
        }
    }

    /** The successor serves, or does not take the volume: either way the clients look for it. */
    private void settle(long epoch) {
        if (successor.isPresent() && epoch == usedEpoch) {
            successor = Optional.empty();
            fail(ErrorCode.HELD, "volume '" + name + "' is handed over to another server");
            stepDown("handed over"); // unless the successor's fence has ended it
            loseAttachments();
        }
    }

    private void loseAttachments() {
        List<Attachment> lost = List.copyOf(attachments);
        attachments.clear();
        lost.forEach(Attachment::lost);
    }

    /** With the session open, clients find it; without clients it is left again. */
    private static Reply<Route> thenLeave(Runnable settled) {
        return new Reply<>() {
            @Override
            public void done(Route route) {
                settled.run();
                route.volume().detach();
            }

            @Override
            public void failed(ErrorCode code, String message) {
                settled.run(); // they find whoever has it
            }
        };
    }

    private Holder self() {
        return new Holder(shard.local().server(), shard.local().nonce());
    }

    private void resigned(String why) {
        LOG.info("volume {}: epoch {} ends: {}", name, usedEpoch, why);
        Service ended = service;
        if (ended != null) {
            ended.share(false);
            ended.parentage.ifPresent(Parentage::close);
        }
        service = null;
        if (caring && ended != null) {
            careBackoff.ended(ended.useful || ended.whole(), System.nanoTime());
        }
        caring = false;
        shard.coordinatesNot(this);
        if (successor.isPresent()) {
            long epoch = usedEpoch;
            attachments.forEach(Attachment::hold);
            Future<?> _ =
                    shard.loop().schedule(() -> settle(epoch), PASS_ON_NANOS, TimeUnit.NANOSECONDS);
            return;
        }
        loseAttachments();
        // Attaching again needs another epoch; asking for it returns this one if the release fails.
        shard.control().submit(new Command.ReleaseLease(id, self(), usedEpoch), answer -> {});
        if (!waiting.isEmpty()) {
            acquire();
        }
    }

    private final class Port implements CoordinatorPort {

        @Override
        public long now() {
            return System.nanoTime();
        }

        @Override
        public void send(ServerId server, ToMirror message) {
            shard.send(server, message);
        }

        @Override
        public void propose(Command.MemberChange change) {
            long epoch = change.epoch();
            shard.control()
                    .propose(
                            change,
                            (proposed, result) ->
                                    shard.loop().execute(() -> changed(epoch, proposed, result)));
        }

        @Override
        public void taken(Command.SnapshotTaken snapshot) {
            shard.control()
                    .submit(snapshot, answer -> shard.execute(() -> answered(snapshot, answer)));
        }

        @Override
        public void advance(Command.AdvanceSnapshot step) {
            shard.control().advance(step, answer -> shard.execute(() -> advanced(step, answer)));
        }

        @Override
        public void giveUp(Command.GiveUpSnapshot snapshot) {
            LOG.warn("volume {}: a snapshot is given up: {}", name, snapshot.reason());
            shard.control().submit(snapshot, answer -> {});
        }

        @Override
        public void serving() {
            Service now = service;
            if (now == null) {
                return;
            }
            now.serving = true;
            LOG.info("volume {}: serving under epoch {}", name, usedEpoch);
            refuseIfDeleted();
            List<Reply<Route>> ready = List.copyOf(waiting);
            waiting.clear();
            ready.forEach(reply -> reply.done(route(now)));
        }

        @Override
        public void resigned(String why) {
            VolumeHost.this.resigned(why);
        }

        @Override
        public void noted(Note note) {
            Service now = service;
            if (now != null) {
                now.useful |=
                        note instanceof Note.MemberAdded
                                || note instanceof Note.BlocksCopied
                                || note instanceof Note.BlockRepaired;
            }
            shard.control().noted(name, note);
        }
    }

    private void answered(Command.SnapshotTaken snapshot, Answer answer) {
        Service now = service;
        if (answer instanceof Answer.Rejected rejected
                && now != null
                && now.coordinator.epoch() == snapshot.epoch()) {
            LOG.info("volume {}: a snapshot is taken again: {}", name, rejected.message());
            now.coordinator.notTaken(snapshot);
        }
    }

    private void advanced(Command.AdvanceSnapshot step, Answer answer) {
        Service now = service;
        if (now != null && now.coordinator.epoch() == step.epoch()) {
            boolean all = answer instanceof Answer.Done;
            guarded(
                    now,
                    () -> {
                        if (all) {
                            now.coordinator.advanced(step);
                        } else {
                            now.coordinator.givenUp(step);
                        }
                    });
        }
    }

    private void changed(long epoch, Command.MemberChange change, Answer.MemberResult result) {
        Service now = service;
        if (now != null && now.coordinator.epoch() == epoch) {
            guarded(now, () -> now.coordinator.changed(change, result));
        }
    }
}
