package io.ashlar.metadata.model;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * An extent's in-sync mirrors, by what a takeover would find. It predicts the takeover's choice
 * (protocol.md, "Takeover"): one trusted member suffices, and otherwise all members must answer.
 *
 * @param absent the members that are unreachable or were rolled back
 */
public record ExtentMembers(
        List<LocationRow> trusted,
        List<LocationRow> suspect,
        List<LocationRow> unreported,
        List<LocationRow> absent) {

    /** What a takeover would find. */
    public enum State {
        TRUSTED,
        /** It may have lost unflushed writes (guarantee P5 in protocol.md). */
        SUSPECT,
        /** It is reachable, but its server has not reported whether it is suspect. */
        UNREPORTED,
        UNREACHABLE
    }

    public static ExtentMembers of(
            ExtentRow extent,
            Function<MirrorId, LocationRow> locations,
            Function<LocationRow, State> states) {
        ExtentMembers members =
                new ExtentMembers(
                        new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (MirrorId mirror : extent.inSync()) {
            LocationRow at = locations.apply(mirror);
            State state =
                    extent.rolledBack().contains(mirror) ? State.UNREACHABLE : states.apply(at);
            List<LocationRow> group =
                    switch (state) {
                        case TRUSTED -> members.trusted;
                        case SUSPECT -> members.suspect;
                        case UNREPORTED -> members.unreported;
                        case UNREACHABLE -> members.absent;
                    };
            group.add(at);
        }
        return members;
    }

    /** Whether a takeover would complete. */
    public Verdict recoverable() {
        if (!trusted.isEmpty() || absent.isEmpty()) {
            return Verdict.YES;
        }
        return unreported.isEmpty() ? Verdict.NO : Verdict.UNKNOWN;
    }

    /**
     * Returns the members that answer. Snapshots are flushed, so each of them has all snapshots.
     */
    public List<LocationRow> reachable() {
        return Stream.of(trusted, suspect, unreported).flatMap(List::stream).toList();
    }

    /**
     * Returns the members that a takeover would keep, if none of the unreported ones is suspect. If
     * all are suspect, it keeps only one.
     */
    public List<LocationRow> kept() {
        if (!trusted.isEmpty() || !unreported.isEmpty()) {
            return unreported.isEmpty()
                    ? trusted
                    : Stream.concat(trusted.stream(), unreported.stream()).toList();
        }
        return absent.isEmpty() ? suspect.subList(0, 1) : List.of();
    }

    /** Returns the servers of these mirrors. Two mirrors share one only during a move. */
    public static Set<ServerId> servers(List<LocationRow> mirrors) {
        Set<ServerId> servers = new HashSet<>();
        mirrors.forEach(at -> servers.add(at.server()));
        return servers;
    }
}
