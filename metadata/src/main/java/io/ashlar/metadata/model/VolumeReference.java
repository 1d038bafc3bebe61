package io.ashlar.metadata.model;

import io.ashlar.common.id.VolumeId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names a volume as {@code NAME~ID}. A deleted volume that is kept for clones or for the undelete
 * period has released its name, which other volumes may have had or taken since. Lists and messages
 * print this form for it, and commands accept it. No volume name contains a tilde.
 *
 * @param name the name that the volume had last
 */
public record VolumeReference(String name, VolumeId id) {

    private static final Pattern FORM = Pattern.compile("([^~]+)~([1-9]\\d{0,17})");

    /** Returns empty if the text does not have the form {@code NAME~ID}. */
    public static Optional<VolumeReference> parse(String text) {
        Matcher parts = FORM.matcher(text);
        return parts.matches()
                ? Optional.of(
                        new VolumeReference(
                                parts.group(1), new VolumeId(Long.parseLong(parts.group(2)))))
                : Optional.empty();
    }

    /** Returns the text that names a volume to an operator: its name, as long as it has one. */
    public static String of(VolumeRow volume, boolean hasName) {
        return hasName && !volume.recoverable()
                ? volume.name()
                : new VolumeReference(volume.name(), volume.id()).toString();
    }

    /** Returns the text that names a volume to an operator. */
    public static String of(VolumeView view) {
        return of(view.volume(), hasName(view));
    }

    /** Whether a volume has its name. A deleted volume keeps it while it has named snapshots. */
    public static boolean hasName(VolumeView view) {
        return view.volume().live()
                || (view.volume().deleted() && !view.namedSnapshots().isEmpty());
    }

    @Override
    public String toString() {
        return name + "~" + id.value();
    }
}
