package io.ashlar.ops.tables;

import io.ashlar.dataplane.journal.Position;
import io.ashlar.ops.tables.ServerWords.MirrorWords;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * A simplified model of the protocol for one extent: writes, mirrors that leave and resync, and
 * takeovers that are interrupted at any step. It tracks the acknowledged writes and each mirror's
 * stored state.
 */
final class ModelExtent {

    /** A change, identified by its position. */
    record Change(Position at) {}

    /** A mirror. Its changes have consecutive sequence numbers from 1. */
    static final class Copy {
        final long id;
        final List<Change> changes = new ArrayList<>();
        long accepted;
        boolean stale;
        long toldVersion;
        List<Long> toldInSync = List.of();
        List<Position> toldHistory = List.of();

        Copy(long id) {
            this.id = id;
        }

        Position last() {
            return changes.isEmpty() ? new Position(0, 0) : changes.getLast().at();
        }

        MirrorWords words() {
            return new MirrorWords(
                    id,
                    1,
                    "db",
                    1 << 20,
                    1,
                    0,
                    1 << 20,
                    last(),
                    accepted,
                    false,
                    stale ? 1 : 0,
                    toldVersion,
                    toldInSync,
                    toldHistory,
                    List.of(),
                    "",
                    List.of());
        }
    }

    private final Random random;
    final List<Copy> copies = new ArrayList<>();
    private final Set<Long> inSync = new HashSet<>();
    private final List<Position> history = new ArrayList<>();
    private long setVersion = 1;
    private long epoch;
    private boolean active;

    /** The changes that every in-sync mirror has, and that a client may have read. */
    List<Change> acknowledged = List.of();

    ModelExtent(long seed, int mirrors) {
        random = new Random(seed);
        for (int i = 1; i <= mirrors; i++) {
            copies.add(new Copy(i));
            inSync.add((long) i);
        }
        takeOver();
    }

    Set<Long> inSync() {
        return Set.copyOf(inSync);
    }

    void step() {
        switch (active ? random.nextInt(12) : 0) {
            case 0 -> takeOver();
            case 1 -> leave();
            case 2, 3 -> beginResync();
            case 4, 5 -> endResync();
            case 6 -> add();
            default -> write();
        }
    }

    private boolean chance(int of) {
        return random.nextInt(of) == 0;
    }

    private List<Copy> members() {
        return copies.stream().filter(copy -> inSync.contains(copy.id)).toList();
    }

    private static Copy furthest(List<Copy> of) {
        return of.stream().max((a, b) -> a.last().compareTo(b.last())).orElseThrow();
    }

    /** Replaces a lost or retired mirror with a new one. */
    private void add() {
        if (copies.size() < 5) {
            copies.add(new Copy(1 + copies.stream().mapToLong(copy -> copy.id).max().orElse(0)));
        }
    }

    private void takeOver() {
        epoch++;
        active = false;
        List<Copy> kept = new ArrayList<>();
        for (Copy member : members()) {
            if (!chance(4)) {
                member.accepted = epoch;
                kept.add(member);
            }
        }
        if (kept.isEmpty() || chance(4)) {
            return; // no mirror answered, or the coordinator died
        }
        List<Change> all = List.copyOf(furthest(kept).changes);
        for (Copy copy : kept) {
            copy.changes.addAll(all.subList(copy.changes.size(), all.size()));
        }
        if (chance(8)) {
            return;
        }
        active = true;
        acknowledged = all;
        inSync.clear();
        kept.forEach(copy -> inSync.add(copy.id));
        setVersion++;
        long first = all.size() + 1L;
        history.removeIf(start -> start.seq() >= first);
        history.add(new Position(epoch, first));
        boolean hasty = chance(8); // interrupted before all mirrors have recorded it
        for (Copy copy : kept) {
            if (!hasty || chance(2)) {
                tell(copy);
            }
        }
        active = !hasty;
    }

    private void tell(Copy copy) {
        copy.toldVersion = setVersion;
        copy.toldInSync = inSync.stream().sorted().toList();
        copy.toldHistory = List.copyOf(history);
    }

    private void leave() {
        if (inSync.size() > 1) {
            inSync.remove(members().get(random.nextInt(inSync.size())).id);
            setVersion++;
        }
    }

    private void write() {
        Change change = new Change(new Position(epoch, acknowledged.size() + 1L));
        List<Copy> required = members();
        List<Copy> missed = new ArrayList<>();
        for (Copy copy : copies) {
            boolean target = copy.stale && copy.accepted == epoch;
            if (required.contains(copy) || target) {
                if (chance(10)) {
                    missed.add(copy);
                } else {
                    copy.changes.add(change);
                }
            }
        }
        if (missed.containsAll(required) || (!missed.isEmpty() && chance(2))) {
            active = false; // the coordinator dies with the write in flight
            return;
        }
        for (Copy copy : missed) {
            copy.accepted = Math.min(copy.accepted, epoch);
            if (copy.stale) {
                copy.changes.add(change);
            } else {
                inSync.remove(copy.id);
                setVersion++;
            }
        }
        List<Change> all = new ArrayList<>(acknowledged);
        all.add(change);
        acknowledged = all;
    }

    private void beginResync() {
        for (Copy copy : copies) {
            if (!inSync.contains(copy.id) && !copy.stale && chance(2)) {
                copy.accepted = epoch;
                copy.stale = true;
                copy.changes.clear();
                copy.changes.addAll(acknowledged);
                return;
            }
        }
    }

    private void endResync() {
        for (Copy copy : copies) {
            if (copy.stale && copy.accepted == epoch) {
                copy.stale = false;
                inSync.add(copy.id);
                setVersion++;
                if (!chance(4)) {
                    tell(copy); // unless the message is lost, or the coordinator is of an
                    // earlier release
                }
                return;
            }
        }
    }
}
