package io.ashlar.ops.attach;

import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A device of the kernel's NBD driver.
 *
 * @param index the number N in {@code /dev/nbdN}
 */
public record NbdDevice(int index) {

    private static final Pattern FORM = Pattern.compile("(?:/dev/)?nbd(\\d{1,5})");

    /**
     * Parses {@code /dev/nbdN} or {@code nbdN}.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    public static NbdDevice parse(String text) {
        Matcher matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not /dev/nbdN");
        }
        return new NbdDevice(Integer.parseInt(matcher.group(1)));
    }

    /** The devices that the driver has created, attached or not; none if it is not loaded. */
    public static List<NbdDevice> all() {
        try (Stream<Path> disks = Files.list(Path.of("/sys/block"))) {
            return disks.map(disk -> disk.getFileName().toString())
                    .filter(FORM.asMatchPredicate())
                    .map(NbdDevice::parse)
                    .toList();
        } catch (IOException e) {
            throw StorageException.io("cannot list /sys/block", e);
        }
    }

    /** The backend identifier given when the device was attached; empty if nothing is attached. */
    public Optional<String> identity() {
        try {
            return Optional.of(
                    Files.readString(Path.of("/sys/block/nbd" + index + "/backend")).strip());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Whether the device has had connections since it was last closed. */
    boolean isStarted() {
        return Files.exists(Path.of("/sys/block/nbd" + index + "/pid"));
    }

    @Override
    public String toString() {
        return "/dev/nbd" + index;
    }
}
