package io.ashlar.ops.backup.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies the process that holds a lock in a backup store and, for a scheduled backup, the job
 * that it runs. The identity is part of the lock object's name. Another command can therefore see
 * that the holder has exited or that its job was reassigned, and need not wait for the lock to
 * expire.
 *
 * @param machine a digest of the boot id and the PID namespace, or {@link #NONE} if they are
 *     unknown
 * @param started the process's start time in clock ticks, which distinguishes it from a later
 *     process with the same PID
 * @param job a digest of the job's id, or {@link #NONE} if there is no job
 * @param epoch the job's epoch, which increases whenever the job is assigned to another runner
 */
record LockOwner(String machine, long pid, long started, String job, long epoch) {
    static final String NONE = "0";

    private static final Pattern TEXT =
            Pattern.compile(
                    "([0-9a-f]+)-(\\d{1,18})-(\\d{1,18})-([0-9a-f]+)-(\\d{1,18})-[0-9a-f]+");

    /**
     * The index of the process state in {@code /proc/PID/stat}, counted from the field after the
     * command name.
     */
    private static final int STATE_FIELD = 0;

    private static final int START_FIELD = 19;

    static LockOwner thisProcess() {
        try {
            String machine =
                    Files.readString(Path.of("/proc/sys/kernel/random/boot_id"))
                            + Files.readSymbolicLink(Path.of("/proc/self/ns/pid"));
            long pid = Long.parseLong(Files.readSymbolicLink(Path.of("/proc/self")).toString());
            return new LockOwner(
                    digest(machine), pid, Long.parseLong(stat(pid)[START_FIELD]), NONE, 0);
        } catch (IOException | NumberFormatException e) {
            return new LockOwner(NONE, 0, 0, NONE, 0); // others cannot detect its exit
        }
    }

    LockOwner forJob(String id, long jobEpoch) {
        return new LockOwner(machine, pid, started, digest(id), jobEpoch);
    }

    /** A name for one lock, which is never used again. */
    String uniqueName() {
        return "%s-%s-%s-%s-%s-%x"
                .formatted(
                        machine,
                        pid,
                        started,
                        job,
                        epoch,
                        UUID.randomUUID().getLeastSignificantBits());
    }

    /** Parses a name that {@link #uniqueName} returned. */
    static Optional<LockOwner> parse(String name) {
        Matcher m = TEXT.matcher(name);
        return m.matches()
                ? Optional.of(
                        new LockOwner(
                                m.group(1),
                                Long.parseLong(m.group(2)),
                                Long.parseLong(m.group(3)),
                                m.group(4),
                                Long.parseLong(m.group(5))))
                : Optional.empty();
    }

    /** Whether this owner may take over the other's lock at once. */
    boolean replaces(LockOwner other) {
        return (!job.equals(NONE) && job.equals(other.job) && epoch >= other.epoch)
                || (!machine.equals(NONE) && machine.equals(other.machine) && other.hasEnded());
    }

    private boolean hasEnded() {
        try {
            String[] stat = stat(pid);
            return stat[STATE_FIELD].equals("Z")
                    || !stat[START_FIELD].equals(Long.toString(started));
        } catch (IOException e) {
            return e instanceof NoSuchFileException;
        }
    }

    private static String[] stat(long pid) throws IOException {
        String line =
                Files.readString(Path.of("/proc/" + pid + "/stat"), StandardCharsets.ISO_8859_1);
        return line.substring(line.lastIndexOf(')') + 2).split(" ", -1);
    }

    private static String digest(String text) {
        UUID digest = UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits(digest.getMostSignificantBits());
    }
}
