package io.ashlar.ops.backup.store;

import java.util.Locale;
import java.util.regex.Pattern;

/** Who has made a backup. Retention counts the backups of each owner separately. */
public enum BackupOwner {
    /** An operator's schedule, the command line, or an {@code admin} token. */
    OPERATOR,
    /** Any other token. */
    TENANT,
    /** An unprotected schedule, which is a tenant's or was set before 0.2.0. */
    UNKNOWN;

    private static final Pattern NAMED_BY_JOB = Pattern.compile("[\\d-]+T[\\d-]+Z-[0-9a-f]{8}");

    /** Whether a backup has the kind of name that only a job of the API gives it. */
    public static boolean isNamedByJob(String backup) {
        return NAMED_BY_JOB.matcher(backup).matches();
    }

    /** Returns the form that a root stores. */
    String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
