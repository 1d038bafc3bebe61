package io.ashlar.metadata.catalog.query;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.catalog.rules.Dependents;
import io.ashlar.metadata.catalog.rules.JobRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.ProjectedDeletion;
import io.ashlar.metadata.catalog.rules.SpaceAccounts;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.catalog.rules.VolumeSpace;
import io.ashlar.metadata.catalog.space.SpaceUsers;
import io.ashlar.metadata.model.Remedy.Action;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Finds the volumes, snapshots and deleted parents whose deletion frees the most space on one
 * device.
 */
public final class LargestUsers {

    /** The number of users that a message names. */
    private static final int NAMED = 3;

    /**
     * How many volumes are examined for each user that is wanted, because clones may keep the
     * largest.
     */
    private static final int CANDIDATES = 4;

    /** What a user is, as a message calls it. */
    private enum Kind {
        VOLUME,
        SNAPSHOT,
        DELETED_VOLUME
    }

    /**
     * One user of a device. The bytes are those on this device.
     *
     * @param commands what frees {@code freesBytes}. A deleted parent goes only with its clones, so
     *     its commands delete those
     */
    private record User(String name, Kind kind, long freesBytes, List<String> commands) {}

    private final TablesView tables;
    private final SpaceAccounts accounts;

    private LargestUsers(TablesView tables, SpaceAccounts accounts) {
        this.tables = tables;
        this.accounts = accounts;
    }

    /**
     * Returns the largest users, the one that frees the most first. It is empty until the device's
     * server has reported its sizes.
     */
    private static List<User> of(TablesView tables, LeaderView leader, DeviceId device) {
        LargestUsers users =
                new LargestUsers(
                        tables, SpaceAccounts.on(tables, leader.reports(), List.of(device)));
        return new SpaceUsers(tables, leader)
                .bytesByVolume(device).entrySet().stream()
                        .sorted(Map.Entry.<VolumeId, Long>comparingByValue().reversed())
                        .limit(CANDIDATES * NAMED)
                        .flatMap(entry -> users.of(users.accounts.volume(entry.getKey())).stream())
                        .filter(user -> user.freesBytes > 0)
                        // If a snapshot frees as much as its volume, it is the smaller loss.
                        .sorted(
                                Comparator.comparingLong(User::freesBytes)
                                        .reversed()
                                        .thenComparing(user -> user.kind != Kind.SNAPSHOT)
                                        .thenComparing(User::name))
                        .limit(NAMED)
                        .toList();
    }

    /**
     * Returns a clause for a message, which names the largest users and the commands that delete
     * them.
     */
    public static String describe(TablesView tables, LeaderView leader, DeviceId device) {
        List<User> users = of(tables, leader, device);
        return users.isEmpty()
                ? "its largest users are not known yet, and %s will list them"
                        .formatted(Action.SHOW_SPACE.on())
                : "its largest users are "
                        + users.stream()
                                .map(LargestUsers::describe)
                                .collect(Collectors.joining(", "));
    }

    private static String describe(User user) {
        return "%s %s (%s frees %s)"
                .formatted(
                        user.kind.name().toLowerCase(Locale.ROOT).replace('_', ' '),
                        user.name,
                        Dependents.quoted(user.commands),
                        new ByteSize(user.freesBytes));
    }

    private List<User> of(VolumeSpace volume) {
        List<User> users = new ArrayList<>();
        VolumeRow row = volume.row();
        for (SnapshotRow snapshot : volume.snapshots()) {
            if (snapshot.taken()
                    && !snapshot.deleted()
                    && !JobRule.owns(tables, snapshot)
                    && !DeletionRule.hidesSnapshots(tables, row)) {
                users.add(
                        new User(
                                row.name() + "@" + snapshot.name(),
                                Kind.SNAPSHOT,
                                new ProjectedDeletion(accounts)
                                        .snapshot(snapshot)
                                        .frees()
                                        .orElse(0L),
                                List.of(Dependents.deletion(tables, snapshot))));
            }
        }
        ProjectedDeletion deletion = new ProjectedDeletion(accounts);
        List<String> commands = new ArrayList<>();
        if (row.recoverable() || Views.hasName(tables, row)) {
            commands.add(delete(row, deletion));
        } else {
            Dependents dependents = Dependents.of(tables, row);
            for (SnapshotRow snapshot : dependents.snapshots()) {
                deletion.snapshot(snapshot);
                commands.add(Dependents.deletion(tables, snapshot));
            }
            dependents.clones().forEach(clone -> commands.add(delete(clone, deletion)));
        }
        users.add(
                new User(
                        Views.reference(tables, row),
                        row.live() ? Kind.VOLUME : Kind.DELETED_VOLUME,
                        deletion.frees().orElse(0L),
                        commands.stream().distinct().toList()));
        return users;
    }

    private String delete(VolumeRow row, ProjectedDeletion deletion) {
        deletion.volume(row.id());
        if (!Views.hasName(tables, row)) {
            return DeletionRule.purgeCommand(tables, row);
        }
        boolean wouldBeKept =
                row.recoverable()
                        || (row.live()
                                && DeletionRule.settings(tables).undeletePeriod().isPresent());
        return "ashlar volume delete "
                + row.name()
                + (Views.namedSnapshots(tables, row.id()).isEmpty() ? "" : " --snapshots")
                + (wouldBeKept ? " --purge" : "");
    }
}
