package io.ashlar.metadata.catalog.query;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumePages;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.ProjectedDeletion;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.SettingsRule;
import io.ashlar.metadata.catalog.rules.SpaceAccounts;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.catalog.rules.VolumeSpace;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeContent;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeUsage;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Answers the queries for the space by class, prefix, volume and snapshot. */
public final class UsageLists {

    /** A place in the list of volumes: the largest come first, and those of unknown size last. */
    private record Rank(long bytes, long id) implements Comparable<Rank> {

        private static final Rank START = new Rank(Long.MAX_VALUE, 0);
        private static final Pattern FORM = Pattern.compile("(-1|\\d{1,18})\\.(\\d{1,18})");

        static Rank of(VolumeSpace volume) {
            return new Rank(volume.known() ? volume.used() : -1, volume.row().id().value());
        }

        static Rank parse(String cursor) {
            Matcher parts = FORM.matcher(cursor);
            if (parts.matches()) {
                return new Rank(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)));
            }
            if (cursor.isEmpty()) {
                return START;
            }
            throw Refusal.invalid(
                    "'%s' is not the cursor of a page: use the one that the previous page gave"
                            .formatted(cursor));
        }

        String cursor() {
            return bytes + "." + id;
        }

        @Override
        public int compareTo(Rank other) {
            return bytes == other.bytes
                    ? Long.compare(id, other.id)
                    : Long.compare(other.bytes, bytes);
        }
    }

    private UsageLists() {}

    /** Answers with the figures of single volumes and their snapshots. */
    public static Answer answer(TablesView tables, LeaderView leader, Query.ShowVolumeUsage q) {
        if (q.volumes().size() > Query.ShowVolumeUsage.MAX_VOLUMES) {
            throw Refusal.invalid(
                    "name at most %s volumes at once".formatted(Query.ShowVolumeUsage.MAX_VOLUMES));
        }
        SpaceAccounts accounts = SpaceAccounts.of(tables, leader.reports());
        return new Answer.VolumeUsages(
                q.volumes().stream()
                        .filter(id -> tables.volumes().get(id).isPresent())
                        .map(accounts::volume)
                        .map(volume -> usage(tables, accounts, volume, volume.snapshots()))
                        .toList());
    }

    /** Answers with the few figures that a list of volumes shows. */
    public static Answer answer(TablesView tables, LeaderView leader, Query.ShowContents q) {
        SpaceAccounts accounts = SpaceAccounts.of(tables, leader.reports());
        return new Answer.Contents(
                q.volumes().stream()
                        .limit(VolumePages.PAGE)
                        .filter(id -> tables.volumes().get(id).isPresent())
                        .map(accounts::volume)
                        .map(volume ->
                                new VolumeContent(
                                        volume.row().id(),
                                        volume.row().parent().isPresent()
                                                ? parent(tables, volume)
                                                : "",
                                        volume.known() ? volume.data(true, _ -> false) : -1,
                                        SettingsRule.stored(tables, volume.row().id())))
                        .toList());
    }

    /** Answers with the totals and a page of volumes. */
    public static Answer answer(TablesView tables, LeaderView leader, Query.ShowUsage q) {
        if (q.limit() < 0 || q.limit() > Query.ShowUsage.MAX_VOLUMES) {
            throw Refusal.invalid(
                    "a page has 0 to %s volumes, not %s"
                            .formatted(Query.ShowUsage.MAX_VOLUMES, q.limit()));
        }
        Rank after = Rank.parse(q.after());
        List<DeviceRow> devices = devices(tables, q.deviceClass());
        SpaceAccounts accounts =
                q.deviceClass().isEmpty()
                        ? SpaceAccounts.of(tables, leader.reports())
                        : SpaceAccounts.on(
                                tables,
                                leader.reports(),
                                devices.stream().map(DeviceRow::id).toList());
        UsageTotals totals = new UsageTotals(tables, q.prefix());
        // The page keeps one more volume, which shows that another page follows.
        TreeSet<Rank> page = new TreeSet<>();
        accounts.forEach(
                q.prefix(),
                volume -> {
                    totals.add(volume);
                    Rank rank = Rank.of(volume);
                    if (rank.compareTo(after) > 0
                            && page.add(rank)
                            && page.size() > q.limit() + 1) {
                        page.pollLast();
                    }
                });
        if (totals.isEmpty() && !q.prefix().isEmpty() && !isUsed(tables, q.prefix())) {
            throw Refusal.notFound(
                    "no volume's name begins with '%s', and no token has this prefix"
                            .formatted(q.prefix()));
        }
        boolean more = page.size() > q.limit();
        if (more) {
            page.pollLast();
        }
        return new Answer.SpaceUsage(
                UsageTotals.byClass(tables, leader, devices),
                totals.byPrefix(leader.clockMillis()),
                page.stream()
                        .map(rank -> accounts.volume(new VolumeId(rank.id)))
                        .map(volume -> usage(tables, accounts, volume, List.of()))
                        .toList(),
                more && !page.isEmpty() ? page.last().cursor() : "");
    }

    private static boolean isUsed(TablesView tables, String prefix) {
        return !tables.names().page(prefix, prefix + Character.MAX_VALUE, 1).isEmpty()
                || tables.tokens().rows().stream()
                        .anyMatch(token -> token.prefix().startsWith(prefix));
    }

    private static List<DeviceRow> devices(TablesView tables, String wanted) {
        List<DeviceRow> all = tables.devices().rows();
        if (wanted.isEmpty()) {
            return all;
        }
        List<DeviceRow> found =
                all.stream()
                        .filter(row -> UsageTotals.classOf(row).equalsIgnoreCase(wanted))
                        .toList();
        if (found.isEmpty()) {
            List<String> classes =
                    all.stream()
                            .map(UsageTotals::classOf)
                            .filter(name -> !name.isEmpty())
                            .distinct()
                            .sorted()
                            .toList();
            throw Refusal.notFound(
                    "no device has the class '%s'; %s"
                            .formatted(
                                    wanted,
                                    classes.isEmpty()
                                            ? "no device has a class"
                                            : "the classes are " + String.join(", ", classes)));
        }
        return found;
    }

    private static VolumeUsage usage(
            TablesView tables,
            SpaceAccounts accounts,
            VolumeSpace volume,
            List<SnapshotRow> listed) {
        VolumeRow row = volume.row();
        boolean current = !row.deleted();
        return new VolumeUsage(
                row.id(),
                Views.reference(tables, row),
                !row.live(),
                row.sizeBytes(),
                row.policy().mirrors(),
                parent(tables, volume),
                volume.snapshots().size(),
                new ProjectedDeletion(accounts)
                        .volume(row.id())
                        .frees()
                        .map(frees ->
                                new VolumeUsage.Bytes(
                                        volume.data(current, _ -> false),
                                        volume.used(),
                                        volume.used() - volume.used(current, _ -> false),
                                        frees,
                                        volume.saved())),
                listed.stream()
                        .map(snapshot ->
                                new VolumeUsage.Snapshot(
                                        snapshot.id(),
                                        snapshot.name(),
                                        snapshot.deleted(),
                                        new ProjectedDeletion(accounts)
                                                .snapshot(snapshot)
                                                .frees()
                                                .map(frees ->
                                                        new VolumeUsage.SnapshotBytes(
                                                                volume.data(
                                                                        false, snapshot::sameAs),
                                                                frees))))
                        .toList());
    }

    private static String parent(TablesView tables, VolumeSpace volume) {
        return volume.parent()
                .map(origin ->
                        Views.reference(tables, tables.volumes().require(origin.volume()))
                                + "@"
                                + tables.snapshots().require(origin.key()).name())
                .orElse("");
    }
}
