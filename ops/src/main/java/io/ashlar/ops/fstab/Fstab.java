package io.ashlar.ops.fstab;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The text of {@code /etc/fstab}. A change keeps all other lines as they are. */
public record Fstab(String text) {

    private static final Pattern UNIT =
            Pattern.compile("x-systemd\\.wanted-by=ashlar-attach@([^,]+)\\.service");
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");
    private static final Pattern SPECIAL = Pattern.compile("[\\s\\\\]");

    /**
     * A line that mounts something.
     *
     * @param volume the volume whose unit mounts it, if any
     */
    public record Entry(String line, String source, Path directory, Optional<String> volume) {}

    public List<Entry> entries() {
        return text.lines().flatMap(line -> parse(line).stream()).toList();
    }

    /** Returns the mount points. */
    public List<Path> directories() {
        return entries().stream().map(Entry::directory).toList();
    }

    private static Optional<Entry> parse(String line) {
        String[] fields = line.strip().split("\\s+", -1);
        if (fields.length < 2 || fields[0].startsWith("#")) {
            return Optional.empty();
        }

        Optional<String> volume =
                UNIT.matcher(fields.length > 3 ? fields[3] : "")
                        .results()
                        .map(unit -> unit.group(1))
                        .findFirst();
        return Optional.of(new Entry(line, fields[0], Path.of(unescape(fields[1])), volume));
    }

    /**
     * Decodes the octal escapes that this file and the kernel's mount tables have for white space.
     */
    public static String unescape(String field) {
        return ESCAPE.matcher(field)
                .replaceAll(code ->
                        Matcher.quoteReplacement(
                                Character.toString(Integer.parseInt(code.group(1), 8))));
    }

    /**
     * Returns whether a line already mounts the volume at the directory.
     *
     * @throws StorageException {@code CONFLICT} if a line has only one of the two
     */
    public boolean mounts(String volume, Path directory) {
        boolean found = false;
        for (Entry entry : entries()) {
            boolean sameVolume = entry.volume.equals(Optional.of(volume));
            if (sameVolume != entry.directory.equals(directory)) {
                throw new StorageException(
                        ErrorCode.CONFLICT,
                        "/etc/fstab already mounts %s at %s"
                                .formatted(
                                        entry.volume
                                                .map(name -> "volume '" + name + "'")
                                                .orElse(entry.source),
                                        entry.directory));
            }
            found |= sameVolume;
        }
        return found;
    }

    /** Adds a line for the device of an attach unit. use/clients.md explains its options. */
    public Fstab with(String unit, String device, Path directory, String type) {
        String escaped =
                SPECIAL.matcher(directory.toString())
                        .replaceAll(found -> "\\\\%03o".formatted((int) found.group().charAt(0)));
        // A clone has the UUID of its parent, which may be mounted here too.
        String options =
                (type.equals("xfs") ? "nouuid," : "")
                        + "_netdev,nofail,x-systemd.device-timeout=0,x-systemd.mount-timeout=0,x-systemd.after=%s,x-systemd.wanted-by=%s"
                                .formatted(unit, unit);
        String before = text.isEmpty() || text.endsWith("\n") ? text : text + "\n";
        return new Fstab(before + String.join(" ", device, escaped, type, options, "0 0\n"));
    }

    public Fstab without(Entry entry) {
        return new Fstab(text.replaceAll("(?m)^" + Pattern.quote(entry.line) + "$\\R?", ""));
    }
}
