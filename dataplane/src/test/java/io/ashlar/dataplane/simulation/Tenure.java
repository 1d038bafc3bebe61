package io.ashlar.dataplane.simulation;

import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.coordinator.ByteAccess;
import io.ashlar.dataplane.coordinator.CoordinatorPort;
import io.ashlar.dataplane.coordinator.CopyBudget;
import io.ashlar.dataplane.coordinator.Note;
import io.ashlar.dataplane.coordinator.VolumeCoordinator;
import io.ashlar.dataplane.forward.Route;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/** A coordinator under one epoch, with its links, its clients and its errands. */
final class Tenure implements CoordinatorPort, Link.Owner {

    /** An idle coordinator keeps its lease this long. */
    private static final long LINGER = Nanos.seconds(1);

    private final Seat seat;
    private final World world;
    private final long epoch;
    private final VolumeCoordinator coordinator;
    private final ByteAccess bytes;
    private final Optional<Parentage> parentage;
    private final Map<ServerId, Link> links = new LinkedHashMap<>();
    private final List<Errand> errands = new ArrayList<>();
    private final Set<Attachment> attachments = new LinkedHashSet<>();
    private long neededAt;
    private boolean serving;
    private boolean over;
    private boolean settled;

    Tenure(Seat seat, long epoch, VolumeView view) {
        this.seat = seat;
        this.epoch = epoch;
        this.world = seat.life().server().world();
        parentage =
                world.standsAlone(volume()) ? Optional.empty() : Optional.of(new Parentage(this));
        coordinator =
                new VolumeCoordinator(
                        World.CLUSTER,
                        epoch,
                        view,
                        server().id(),
                        world.setup().timing(),
                        new CopyBudget(world.setup().copyBytesPerSecond(), now()),
                        this,
                        parentage.map(from -> from));
        bytes = new ByteAccess(coordinator, BlockCipher.NONE);
        neededAt = world.agenda().now();
    }

    Seat seat() {
        return seat;
    }

    Volume volume() {
        return seat.volume();
    }

    Server server() {
        return life().server();
    }

    @Override
    public Life life() {
        return seat.life();
    }

    long epoch() {
        return epoch;
    }

    VolumeCoordinator coordinator() {
        return coordinator;
    }

    ByteAccess bytes() {
        return bytes;
    }

    boolean serves() {
        return serving && !over;
    }

    boolean over() {
        return over;
    }

    /** Once: those who had it open are to learn of its end. */
    boolean settle() {
        boolean first = !settled;
        settled = true;
        return first;
    }

    World world() {
        return world;
    }

    void begin() {
        world.trace().add(server().id().name(), "coordinates under epoch " + epoch);
        List.copyOf(coordinator.servers()).forEach(this::connect);
        tick();
        followPlans();
    }

    private void tick() {
        if (!over) {
            coordinator.tick();
            if (serves()) {
                parentage.ifPresent(Parentage::tick);
            }
            letGoIfIdle();
        }
        if (!over) {
            life().after(world.chance().between(Nanos.millis(20), Nanos.millis(40)), this::tick);
        }
    }

    private void letGoIfIdle() {
        if (!serving || !attachments.isEmpty() || seat.awaited() || busy()) {
            neededAt = world.agenda().now();
        } else if (world.agenda().now() - neededAt > LINGER && !over) {
            coordinator.resign("nobody needs it");
        }
    }

    private boolean busy() {
        return coordinator.resyncing()
                || coordinator.takingSnapshots()
                || parentage.filter(Parentage::copying).isPresent();
    }

    void standsAlone() {
        if (!over) {
            coordinator.standsAlone();
        }
    }

    private void followPlans() {
        world.metadata()
                .ask(
                        life(),
                        new Query.ReadVolume(volume().id()),
                        answer -> {
                            if (!over && answer instanceof Answer.Volume shown) {
                                replanned(shown.view());
                            }
                        });
        life().after(
                        world.chance().between(Nanos.millis(300), Nanos.seconds(1)),
                        () -> {
                            if (!over) {
                                followPlans();
                            }
                        });
    }

    private void replanned(VolumeView view) {
        Set<ServerId> before = Set.copyOf(coordinator.servers());
        coordinator.replanned(view);
        for (ServerId server : List.copyOf(coordinator.servers())) {
            if (!before.contains(server)) {
                connect(server);
            }
        }
    }

    private void connect(ServerId to) {
        if (over) {
            return;
        }
        Server other = world.server(to);
        if (world.network().reaches(life(), other)) {
            links.put(to, world.network().link(this, other.life().orElseThrow()));
            coordinator.link(to, true);
        } else {
            life().after(
                            world.chance().between(Nanos.millis(20), Nanos.millis(150)),
                            () -> connect(to));
        }
    }

    @Override
    public void linkBroke(Link link) {
        ServerId to = link.mirrors().server().id();
        if (!over && links.remove(to, link)) {
            world.trace().add(server().id().name(), "epoch " + epoch + " lost its link to " + to);
            coordinator.link(to, false);
            life().after(
                            world.chance().between(Nanos.millis(1), Nanos.millis(150)),
                            () -> connect(to));
        }
    }

    @Override
    public void arrived(FromMirror message) {
        world.plant().deliver(this, message);
    }

    void received(FromMirror message) {
        if (!over) {
            coordinator.received(message);
        }
    }

    // ---- clients ----

    /** Opens the volume for somebody. */
    Route route() {
        Attachment made = new Attachment(this);
        attachments.add(made);
        List<ExtentRow> rows =
                coordinator.status().stream().map(VolumeCoordinator.ExtentStatus::row).toList();
        return new Route(
                made,
                server().id(),
                epoch,
                rows.stream().mapToLong(ExtentRow::lossyActivations).sum(),
                rows.stream().anyMatch(ExtentRow::lossUntold));
    }

    void detached(Attachment attachment) {
        attachments.remove(attachment);
    }

    void callRoll() {
        List.copyOf(attachments).forEach(Attachment::callRoll);
    }

    /** Nothing new is executed. */
    void hold() {
        attachments.forEach(Attachment::hold);
    }

    /** Those who have it open learn that it is served here no more. */
    void lose() {
        List<Attachment> lost = List.copyOf(attachments);
        attachments.clear();
        lost.forEach(Attachment::lost);
    }

    // ---- CoordinatorPort ----

    @Override
    public long now() {
        return server().clock().now();
    }

    @Override
    public void send(ServerId to, ToMirror message) {
        Link link = links.get(to);
        if (link != null) {
            world.trace().add(server().id().name(), message);
            world.watch().sent(this, to, message);
            world.plant().send(this, link, message);
        }
    }

    @Override
    public void propose(Command.MemberChange change) {
        Errand errand =
                new Errand(
                        life(),
                        new Command.ChangeMembers(List.of(change)),
                        answer -> {
                            if (answer instanceof Answer.MembersChanged changed) {
                                changed(change, changed.results().getFirst());
                            }
                        });
        errands.add(errand);
        world.plant().propose(this, change, errand);
    }

    @Override
    public void taken(Command.SnapshotTaken snapshot) {
        Errand errand = new Errand(life(), snapshot, answer -> {});
        errands.add(errand);
        errand.begin();
    }

    @Override
    public void advance(Command.AdvanceSnapshot step) {
        Errand errand = new Errand(life(), step, answer -> advanced(step, answer));
        errands.add(errand);
        errand.begin();
    }

    /** Asks until all are as far, or never will be. */
    private void advanced(Command.AdvanceSnapshot step, Answer answer) {
        if (over) {
            return;
        }
        if (!(answer instanceof Answer.Snapshots(List<SnapshotRow> group)) || group.isEmpty()) {
            coordinator.givenUp(step);
        } else if (world.plant().reached(group, step.stage())) {
            world.plant().advanced(this, step);
        } else {
            awaitOthers(step, group.getFirst().group().orElseThrow().first());
        }
    }

    private void awaitOthers(Command.AdvanceSnapshot step, SnapshotId group) {
        AtomicBoolean answered = new AtomicBoolean();
        world.metadata()
                .ask(
                        life(),
                        new Query.AwaitSnapshots(group, step.stage()),
                        answer -> {
                            if (!answered.getAndSet(true)) {
                                advanced(step, answer);
                            }
                        });
        life().after(
                        Nanos.millis(100),
                        () -> {
                            if (!answered.getAndSet(true) && !over) {
                                awaitOthers(step, group);
                            }
                        });
    }

    @Override
    public void giveUp(Command.GiveUpSnapshot snapshot) {
        Errand errand = new Errand(life(), snapshot, answer -> {});
        errands.add(errand);
        world.plant().giveUp(snapshot, errand);
    }

    void changed(Command.MemberChange change, Answer.MemberResult result) {
        if (!over) {
            coordinator.changed(change, result);
        }
    }

    @Override
    public void serving() {
        // Within a call of the coordinator: whoever waited may call it again only afterwards.
        serving = true;
        life().after(0, seat::serves);
    }

    @Override
    public void resigned(String why) {
        world.trace().add(server().id().name(), "epoch " + epoch + " resigned: " + why);
        ended();
        life().after(0, () -> seat.resigned(this));
    }

    @Override
    public void noted(Note note) {
        world.trace().add(server().id().name(), note);
        world.watch().noted(this, note);
    }

    /** Nothing is answered any more. */
    void ended() {
        over = true;
        links.values().forEach(Link::letGo);
        links.clear();
        errands.forEach(Errand::abandon);
    }

    @Override
    public String toString() {
        return server().id() + "/" + epoch;
    }
}
