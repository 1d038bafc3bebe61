package io.ashlar.metadata.model;

import io.ashlar.common.config.Period;
import io.ashlar.common.value.Copy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The periodic verification of one backup store. A pass reads all its backups. It begins three
 * quarters of a period after the last one began, and takes at most a fifth of a period, so no
 * backup stays unread for a whole one. Times are those of the leader's clock, in ms since 1970.
 *
 * @param location the key
 * @param store the store's name; empty if it is not registered
 * @param version the number of changes of this row; 0 if it is not stored yet
 * @param sinceMillis when the store became known, or got a period that it had already exceeded
 * @param verifiedMillis when the last complete pass began; 0 if there was none
 * @param damage by volume name
 * @param moreDamage whether further volumes may have damaged backups, because the list was full
 * @param lockWarning why the last backup could not extend the locks of the bucket; usually empty
 */
public record VerificationRow(
        String location,
        String store,
        long version,
        Settings settings,
        long sinceMillis,
        long verifiedMillis,
        Optional<Pass> pass,
        Claim claim,
        List<Damage> damage,
        boolean moreDamage,
        String lockWarning) {

    public static final int MAX_DAMAGED_VOLUMES = 64;

    /** The most characters of a failure or a cause of damage. */
    public static final int MAX_TEXT = 300;

    private static final long MIN_BYTES_PER_SECOND = 8 << 20;
    private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

    /**
     * What an operator can change.
     *
     * @param periodSeconds 0 if verification is off
     * @param bytesPerSecond 0 for the rate that the period requires
     */
    public record Settings(long periodSeconds, long bytesPerSecond) {
        public static final Settings DEFAULT = new Settings(Duration.ofDays(30).toSeconds(), 0);

        public Optional<Period> period() {
            return periodSeconds > 0 ? Optional.of(new Period(periodSeconds)) : Optional.empty();
        }
    }

    /**
     * A pass that has not ended. It reads the volumes in the order of their names.
     *
     * @param volume with {@code part}, the position from which it continues
     * @param part the number of a 128 MiB range of that volume
     */
    public record Pass(
            long startMillis, long totalBytes, long readBytes, String volume, int part) {}

    /**
     * The current or last task for this store.
     *
     * @param atMillis when it began, or when it ended if it is not running
     * @param failure why the last task has failed; empty if it has not
     */
    public record Claim(long runner, boolean running, long atMillis, String failure) {
        public Claim ended(long endMillis, String reason) {
            return new Claim(runner, false, endMillis, Utf8.oneLine(reason, MAX_TEXT));
        }
    }

    /**
     * The damaged backups of one volume.
     *
     * @param keySource what opens them, as in {@link BackupTask#keyFile}
     * @param count 0 if the store denies access to the backups, so that none was verified
     * @param backups the names of the first of them
     * @param packs the first unreadable packs, in case the store has refused their damage markers
     * @param listing a hash of the volume's list of backups, which a repair or deletion changes
     */
    public record Damage(
            String volume,
            String keySource,
            int count,
            List<String> backups,
            String cause,
            List<String> packs,
            long listing) {
        public static final int MAX_NAMES = 5;

        /** Shortens the lists and the cause. */
        public Damage {
            backups = backups.stream().limit(MAX_NAMES).toList();
            cause = cause.length() > MAX_TEXT ? cause.substring(0, MAX_TEXT) : cause;
            packs = packs.stream().limit(MAX_NAMES).toList();
        }

        /** Returns the damage of a volume whose objects cannot be listed or opened. */
        public static Damage inaccessible(String volume, String keySource, String cause) {
            return new Damage(volume, keySource, 0, List.of(), cause, List.of(), 0);
        }

        public boolean isInaccessible() {
            return count == 0;
        }

        /**
         * Describes the damage of one of the volume's backups. Only the first ones are known by
         * name.
         */
        public Optional<String> describe(String backup) {
            if (backups.contains(backup)) {
                return Optional.of("damaged: " + cause);
            }
            return Optional.of("possibly damaged: " + cause)
                    .filter(_ -> isInaccessible() || count > backups.size());
        }
    }

    /** Copies the list. */
    public VerificationRow {
        damage = List.copyOf(damage);
    }

    /** Returns the row of a store that has just become known. */
    public static VerificationRow initial(String location, String store, long nowMillis) {
        return new VerificationRow(
                location,
                store,
                0,
                Settings.DEFAULT,
                nowMillis,
                0,
                Optional.empty(),
                new Claim(0, false, 0, ""),
                List.of(),
                false,
                "");
    }

    /** The word by which commands select the store. */
    public String nameOrLocation() {
        return store.isEmpty() ? location : store;
    }

    private long periodMillis() {
        return 1000 * settings.periodSeconds();
    }

    private long periodStartMillis() {
        return Math.max(sinceMillis, verifiedMillis);
    }

    /** The first pass waits a little, so that it does not compete with a restore of the cluster. */
    public boolean isPassDue(long nowMillis) {
        long wait = verifiedMillis < sinceMillis ? periodMillis() / 30 : periodMillis() / 4 * 3;
        return periodMillis() > 0 && (pass.isPresent() || nowMillis - periodStartMillis() >= wait);
    }

    /** Whether a backup may have been unread for more than a period. */
    public boolean isOverdue(long nowMillis) {
        return periodMillis() > 0 && nowMillis - periodStartMillis() > periodMillis();
    }

    /** Whether a runner should claim the store, to read it or to see whether damage has ended. */
    public boolean isDue(long runner, long nowMillis) {
        long pause =
                Math.min(
                        MAX_PAUSE.toMillis(),
                        periodMillis() > 0 ? periodMillis() / 30 : Long.MAX_VALUE);
        long idle = nowMillis - claim.atMillis();
        if (claim.running() || (!isPassDue(nowMillis) && damage.isEmpty() && !moreDamage)) {
            return false;
        }
        if (!claim.failure().isEmpty()) {
            // Another runner may have the mount or the key that this one lacks.
            return idle >= (runner == claim.runner() ? 2 * pause : pause);
        }
        return isPassDue(nowMillis) || idle >= pause;
    }

    /**
     * Returns the rate for the current pass. It rises if the pass is late.
     *
     * @param share the number of stores that take turns with this one, including itself
     */
    public long bytesPerSecond(int share, long nowMillis) {
        if (settings.bytesPerSecond() > 0) {
            return settings.bytesPerSecond();
        }
        if (pass.isEmpty() || periodMillis() == 0) {
            return MIN_BYTES_PER_SECOND;
        }
        double period = settings.periodSeconds();
        double left = 0.95 * period - (nowMillis - periodStartMillis()) / 1000.0;
        long total = pass.get().totalBytes();
        double planned = total / (period / 5);
        double needed = (total - pass.get().readBytes()) / Math.max(left, period / 50);
        return Math.max(MIN_BYTES_PER_SECOND, (long) (share * Math.max(planned, needed)));
    }

    /** Returns the row with other settings. A pass that they make due gets a whole period. */
    public VerificationRow with(Settings next, long nowMillis) {
        VerificationRow row =
                copy().with(VerificationRow::settings, next)
                        .with(VerificationRow::pass, pass.filter(_ -> next.periodSeconds() > 0))
                        .build();
        return next.periodSeconds() != settings.periodSeconds() && row.isPassDue(nowMillis)
                ? row.copy().with(VerificationRow::sinceMillis, nowMillis).build()
                : row;
    }

    public VerificationRow with(Claim next) {
        return copy().with(VerificationRow::claim, next).build();
    }

    public VerificationRow with(Pass next) {
        return copy().with(VerificationRow::pass, Optional.of(next)).build();
    }

    /** Returns the row after all backups that existed at this time were read. */
    public VerificationRow verifiedAsOf(long startMillis) {
        return copy().with(VerificationRow::verifiedMillis, Math.max(verifiedMillis, startMillis))
                .with(VerificationRow::pass, pass.filter(last -> last.startMillis() > startMillis))
                .build();
    }

    public Optional<Damage> damageOf(String volume) {
        return damage.stream().filter(one -> one.volume().equals(volume)).findAny();
    }

    /**
     * Whether a volume's backups were not accessible. Only reading all of them ends that problem.
     */
    public boolean hasUnreadBackups(String volume) {
        return damageOf(volume).filter(Damage::isInaccessible).isPresent();
    }

    /** Replaces what is known about the damage of a volume's backups. */
    public VerificationRow withDamage(String volume, Optional<Damage> found) {
        List<Damage> next = new ArrayList<>(damage);
        next.removeIf(one -> one.volume().equals(volume));
        if (found.isPresent() && next.size() >= MAX_DAMAGED_VOLUMES) {
            return withMoreDamage(true);
        }
        found.ifPresent(next::add);
        next.sort(Comparator.comparing(Damage::volume));
        return copy().with(VerificationRow::damage, next).build();
    }

    public VerificationRow withMoreDamage(boolean more) {
        return copy().with(VerificationRow::moreDamage, more).build();
    }

    public VerificationRow withLockWarning(String warning) {
        return copy().with(VerificationRow::lockWarning, warning).build();
    }

    /** Returns the row as a change stores it, for a store that has this name. */
    public VerificationRow next(String name) {
        return copy().with(VerificationRow::store, name)
                .with(VerificationRow::version, version + 1)
                .build();
    }

    /** Returns only the settings and times, for a caller who may know no paths and no volumes. */
    public VerificationRow withoutDetails() {
        return initial("", store, sinceMillis)
                .copy()
                .with(VerificationRow::settings, settings)
                .with(VerificationRow::verifiedMillis, verifiedMillis)
                .build();
    }

    private Copy<VerificationRow> copy() {
        return Copy.of(VerificationRow.class, this);
    }
}
