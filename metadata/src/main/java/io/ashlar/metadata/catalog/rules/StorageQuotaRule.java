package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.StorageQuota;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Checks a token's limits on stored bytes and snapshots. Writes are never refused for a quota, so a
 * change is admitted only if the limits still hold after every block has been written again: a
 * volume counts with its size, and a snapshot with all data that it refers to.
 *
 * <p>A check reads the rows of all volumes under the prefix. It runs only for a change that adds to
 * a measure which the token limits.
 */
public final class StorageQuotaRule {

    private final TablesView tables;
    private final TokenRow token;
    private final SpaceAccounts accounts;

    /** The schedule whose run is checked, if any. */
    private final Optional<ScheduleRow> schedule;

    private StorageQuotaRule(
            TablesView tables,
            Map<ServerId, ServerReport> reports,
            TokenRow token,
            Optional<ScheduleRow> schedule) {
        this.schedule = schedule;
        this.tables = tables;
        this.token = token;
        this.accounts = SpaceAccounts.of(tables, reports);
    }

    /**
     * Refuses a change with {@code OVER_QUOTA}, or with {@code UNAVAILABLE} if the answer depends
     * on sizes that have not been reported yet.
     */
    public static void check(TablesView tables, LeaderView leader, TokenRow token, Event change) {
        Refusal.throwIfPresent(refusal(tables, leader.reports(), token, change, Optional.empty()));
    }

    /**
     * Whether the tables alone show that a change exceeds a limit. Every peer checks this, because
     * concurrent changes are planned without each other.
     */
    public static boolean exceededWhenApplied(TablesView tables, TokenRow token, Event change) {
        return refusal(tables, Map.of(), withExactLimit(token, change), change, Optional.empty())
                .filter(why -> why.code() == ErrorCode.OVER_QUOTA)
                .isPresent();
    }

    /**
     * Like {@link #exceededWhenApplied(TablesView, TokenRow, Event)}, for the run of a schedule.
     */
    public static boolean exceededWhenApplied(
            TablesView tables, ScheduleRow schedule, Event.ScheduleFired fired) {
        return scheduleRefusal(
                        tables, Map.of(), schedule, fired, token -> withExactLimit(token, fired))
                .isPresent();
    }

    /** Keeps only the limit to which the change adds an amount that the tables show. */
    private static TokenRow withExactLimit(TokenRow token, Event change) {
        return token.withStorage(
                change instanceof Event.SnapshotsPlanned || change instanceof Event.ScheduleFired
                        ? new StorageQuota(0, token.limits().snapshots(), 0)
                        : new StorageQuota(token.limits().storedBytes(), 0, 0));
    }

    /**
     * Refuses the snapshots of a schedule unless, for each prefix of their volumes, one of its
     * tokens could take them. The snapshots that the new ones replace do not count.
     */
    public static void checkSchedule(
            TablesView tables, LeaderView leader, ScheduleRow schedule, Event.ScheduleFired fired) {
        Refusal.throwIfPresent(
                scheduleRefusal(
                        tables, leader.reports(), schedule, fired, UnaryOperator.identity()));
    }

    private static Optional<Answer.Rejected> scheduleRefusal(
            TablesView tables,
            Map<ServerId, ServerReport> reports,
            ScheduleRow schedule,
            Event.ScheduleFired fired,
            UnaryOperator<TokenRow> checkedLimits) {
        List<TokenRow> tokens = tables.tokens().rows();
        for (String prefix : limitedPrefixes(tables, tokens, schedule)) {
            // The event's time makes planning and applying choose the same tokens.
            Iterator<TokenRow> candidates =
                    inForce(tokens, prefix, fired.snapshots().getFirst().atMillis()).iterator();
            while (candidates.hasNext()) {
                TokenRow token = checkedLimits.apply(candidates.next());
                Optional<Answer.Rejected> refusal =
                        refusal(tables, reports, token, fired, Optional.of(schedule));
                if (refusal.isEmpty()) {
                    break;
                }
                if (!candidates.hasNext()) {
                    return refusal;
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the prefixes of those tokens that limit what one of a schedule's volumes stores. */
    public static List<String> limitedPrefixes(
            TablesView tables, List<TokenRow> tokens, ScheduleRow schedule) {
        List<String> prefixes =
                tokens.stream()
                        .filter(token -> token.storage().isPresent())
                        .map(TokenRow::prefix)
                        .distinct()
                        .toList();
        if (prefixes.isEmpty()) {
            return prefixes;
        }
        List<String> names = schedule.volumes().stream().map(id -> Views.name(tables, id)).toList();
        return prefixes.stream()
                .filter(prefix -> names.stream().anyMatch(name -> name.startsWith(prefix)))
                .toList();
    }

    /**
     * Returns a schedule's oldest snapshot of a volume, if it has exactly {@code count} and no
     * clone keeps that one.
     */
    private static Optional<SnapshotRow> oldest(VolumeSpace volume, long schedule, int count) {
        List<SnapshotRow> own =
                volume.snapshots().stream()
                        .filter(row -> row.schedule() == schedule && !row.deleted())
                        .toList();
        return own.size() == count
                ? own.stream().findFirst().filter(row -> row.references() == 0)
                : Optional.empty();
    }

    /**
     * Counts the snapshots that the latest runs of schedules have replaced, and that are about to
     * be deleted.
     */
    private long expiring(VolumeSpace volume) {
        return volume.snapshots().stream()
                .map(SnapshotRow::schedule)
                .filter(id -> id != 0)
                .distinct()
                .flatMap(id -> tables.schedules().get(id).stream())
                .flatMap(row -> oldest(volume, row.id(), row.keep() + 1).stream())
                .count();
    }

    /**
     * Returns the tokens that change the volumes of exactly this prefix. Expired ones count if
     * there is no other.
     */
    private static List<TokenRow> inForce(List<TokenRow> tokens, String prefix, long nowMillis) {
        List<TokenRow> all =
                tokens.stream()
                        .filter(token ->
                                token.role() == Role.VOLUMES && token.prefix().equals(prefix))
                        .toList();
        List<TokenRow> valid = all.stream().filter(token -> !token.expired(nowMillis)).toList();
        return valid.isEmpty() ? all : valid;
    }

    /**
     * Returns the highest limit on stored bytes among the tokens of a prefix; 0 if one has no
     * limit.
     */
    public static long storedLimit(List<TokenRow> tokens, String prefix, long nowMillis) {
        List<Long> limits =
                inForce(tokens, prefix, nowMillis).stream()
                        .map(token -> token.limits().storedBytes())
                        .toList();
        return limits.isEmpty() || limits.contains(0L) ? 0 : Collections.max(limits);
    }

    /**
     * Refuses a new token whose limits are below what the volumes under its prefix are known to
     * use.
     */
    public static void checkNew(TablesView tables, LeaderView leader, TokenRow token) {
        if (!token.quota().equals(Quota.NONE)) {
            Quota used = QuotaRule.count(tables, token.prefix());
            checkNew(
                    token,
                    "--quota-volumes",
                    token.quota().volumes(),
                    used.volumes(),
                    String::valueOf);
            checkNew(token, "--quota-bytes", token.quota().bytes(), used.bytes(), ByteSize::new);
        }
        if (token.storage().isPresent()) {
            SpaceTotal total = new SpaceTotal();
            new StorageQuotaRule(tables, leader.reports(), token, Optional.empty())
                    .forEachVolume(total::add);
            StorageQuota used = total.charged();
            checkNew(
                    token,
                    "--quota-snapshots",
                    token.limits().snapshots(),
                    used.snapshots(),
                    String::valueOf);
            checkNew(
                    token,
                    "--quota-stored",
                    token.limits().storedBytes(),
                    used.storedBytes(),
                    ByteSize::new);
            checkNew(
                    token,
                    "--quota-snapshot-bytes",
                    token.limits().snapshotBytes(),
                    used.snapshotBytes(),
                    ByteSize::new);
        }
    }

    private static void checkNew(
            TokenRow token, String option, long limit, long used, LongFunction<Object> unit) {
        if (exceeds(used, limit)) {
            throw new Refusal(
                    ErrorCode.OVER_QUOTA,
                    "%s %s is below the %s that %s use now: raise it, or delete some first"
                            .formatted(
                                    option,
                                    unit.apply(limit),
                                    unit.apply(used),
                                    token.prefix().isEmpty()
                                            ? "the volumes"
                                            : "the volumes with the prefix '"
                                                    + token.prefix()
                                                    + "'"));
        }
    }

    private static boolean exceeds(long used, long limit) {
        return limit > 0 && used > limit;
    }

    private static Optional<Answer.Rejected> refusal(
            TablesView tables,
            Map<ServerId, ServerReport> reports,
            TokenRow token,
            Event change,
            Optional<ScheduleRow> schedule) {
        if (token.storage().isEmpty()) {
            return Optional.empty();
        }
        StorageQuotaRule rule = new StorageQuotaRule(tables, reports, token, schedule);
        Event counted =
                change instanceof Event.VolumeSettingsChanged settings
                        ? settings.policy()
                        : change.unwrapped();
        return switch (counted) {
            case Event.SnapshotsPlanned e -> rule.withSnapshots(e.snapshots());
            case Event.ScheduleFired e -> rule.withSnapshots(e.snapshots());
            case Event.VolumeCreated e ->
                    rule.withMore(e.volume().sizeBytes() * e.volume().policy().mirrors(), 0);
            case Event.VolumeGrown e when tables.volumes().get(e.volume()).isPresent() ->
                    rule.withMore(
                            (e.sizeBytes() - e.expectedBytes())
                                    * tables.volumes().require(e.volume()).policy().mirrors(),
                            0);
            case Event.VolumeConfigured e
                    when e.next().mirrors() > e.expected().mirrors()
                            && tables.volumes().get(e.volume()).isPresent() ->
                    rule.withMirrors(
                            rule.accounts.volume(e.volume()),
                            e.next().mirrors() - e.expected().mirrors());
            default -> Optional.empty();
        };
    }

    /**
     * Visits the volumes under the prefix, including the deleted ones without a name that are kept
     * for them or for the undelete period.
     */
    private void forEachVolume(Consumer<VolumeSpace> visitor) {
        Set<VolumeId> parents = new HashSet<>();
        Deque<VolumeId> open = new ArrayDeque<>();
        Consumer<VolumeSpace> addParent =
                volume ->
                        volume.parent()
                                .map(Origin::volume)
                                .filter(parents::add)
                                .ifPresent(open::add);
        tables.names()
                .scan(
                        token.prefix(),
                        token.prefix() + Character.MAX_VALUE,
                        (_, id) -> visitor.andThen(addParent).accept(accounts.volume(id)));
        for (DeletedVolume row : DeletionRule.page(tables, token.prefix(), "", Integer.MAX_VALUE)) {
            if (parents.add(row.volume())) {
                open.add(row.volume());
            }
        }
        while (!open.isEmpty()) {
            VolumeSpace volume = accounts.volume(open.remove());
            addParent.accept(volume);
            if (token.covers(volume.row().name()) && !Views.hasName(tables, volume.row())) {
                visitor.accept(volume);
            }
        }
    }

    private Optional<Answer.Rejected> withMirrors(VolumeSpace volume, int more) {
        return withMore(
                more * (volume.row().sizeBytes() + volume.data(false, _ -> true)),
                more * volume.unreportedData());
    }

    private Optional<Answer.Rejected> withMore(long bytes, long unreported) {
        return compare(
                new StorageQuota(token.limits().storedBytes(), 0, 0),
                new StorageQuota(bytes, 0, 0),
                new StorageQuota(unreported, 0, 0));
    }

    private Optional<Answer.Rejected> withSnapshots(List<SnapshotRow> planned) {
        Map<VolumeId, Long> counts =
                planned.stream()
                        .collect(Collectors.groupingBy(SnapshotRow::volume, Collectors.counting()));
        StorageQuota more = StorageQuota.NONE;
        StorageQuota unreported = StorageQuota.NONE;
        for (Map.Entry<VolumeId, Long> entry : counts.entrySet()) {
            if (tables.volumes().has(entry.getKey(), row -> token.covers(row.name()))) {
                VolumeSpace volume = accounts.volume(entry.getKey());
                Optional<SnapshotRow> replaced =
                        schedule.flatMap(row -> oldest(volume, row.id(), row.keep()));
                long data =
                        volume.data(true, row -> replaced.filter(row::sameAs).isEmpty())
                                - volume.data(false, _ -> true);
                more =
                        more.plus(
                                charge(volume, entry.getValue() - replaced.stream().count(), data));
                unreported =
                        unreported.plus(
                                charge(volume, 0, volume.known() ? 0 : volume.row().sizeBytes()));
            }
        }
        StorageQuota limits = token.limits();
        return compare(
                new StorageQuota(
                        limits.storedBytes(),
                        more.snapshots() > 0 ? limits.snapshots() : 0,
                        limits.snapshotBytes()),
                more,
                unreported);
    }

    private static StorageQuota charge(VolumeSpace volume, long snapshots, long data) {
        return new StorageQuota(data * volume.row().policy().mirrors(), snapshots, data);
    }

    /**
     * Compares the limits with the present use plus {@code more}, which may be too low by up to
     * {@code unreported}.
     */
    private Optional<Answer.Rejected> compare(
            StorageQuota limit, StorageQuota more, StorageQuota unreported) {
        if (limit.equals(StorageQuota.NONE)) {
            return Optional.empty();
        }
        SpaceTotal total = new SpaceTotal();
        long[] expiring = {0};
        forEachVolume(volume -> {
            total.add(volume);
            if (schedule.isPresent() && limit.snapshots() > 0) {
                expiring[0] += expiring(volume);
            }
        });
        StorageQuota used = total.charged();
        StorageQuota after = used.plus(more);
        if (exceeds(after.snapshots() - expiring[0], limit.snapshots())) {
            return overQuota(
                    limit.snapshots() + " snapshots",
                    "%s exist, and this request adds %s"
                            .formatted(used.snapshots(), more.snapshots()));
        }
        if (exceeds(after.storedBytes(), limit.storedBytes())) {
            return overQuota(
                    new ByteSize(limit.storedBytes()) + " of stored bytes",
                    "its volumes, mirrors and snapshots can store %s already, and this request needs %s more"
                            .formatted(
                                    new ByteSize(used.storedBytes()),
                                    new ByteSize(Math.max(0, more.storedBytes()))));
        }
        if (exceeds(after.snapshotBytes(), limit.snapshotBytes())) {
            return overQuota(
                    new ByteSize(limit.snapshotBytes()) + " of data in snapshots",
                    "they hold %s, and this request needs %s more"
                            .formatted(
                                    new ByteSize(used.snapshotBytes()),
                                    new ByteSize(Math.max(0, more.snapshotBytes()))));
        }
        StorageQuota highest = after.plus(unreported).plus(total.unreported());
        return exceeds(highest.storedBytes(), limit.storedBytes())
                        || exceeds(highest.snapshotBytes(), limit.snapshotBytes())
                ? Optional.of(
                        new Answer.Rejected(
                                ErrorCode.UNAVAILABLE,
                                "the quota of token '%s' cannot be checked, because the servers have not reported the size of all its snapshots: try again in a moment"
                                        .formatted(token.name())))
                : Optional.empty();
    }

    /** A schedule's failure omits the use, because a token with a longer prefix may read it. */
    private Optional<Answer.Rejected> overQuota(String limit, String use) {
        String detail = schedule.isPresent() ? limit : limit + "; " + use;
        return Optional.of(
                new Answer.Rejected(
                        ErrorCode.OVER_QUOTA,
                        "token '%s' has a quota of %s: %sdelete snapshots or volumes first"
                                .formatted(
                                        token.name(),
                                        detail,
                                        DeletionRule.page(tables, token.prefix(), "", 1).isEmpty()
                                                ? ""
                                                : "wait until deleted volumes expire, ask an administrator to purge them, or ")));
    }
}
