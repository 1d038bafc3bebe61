package io.ashlar.ops.host.freeze;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.PublishedName;
import io.ashlar.ops.attach.NbdDevice;
import io.ashlar.ops.tool.Tool;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * A volume that this machine owns, and what uses it.
 *
 * @param grant the export, under the name that this machine has chosen, which selects the hook
 * @param guest the UUID of the guest that uses it; empty if none does
 */
public record Freezable(
        PublishedName grant, long volumeId, Optional<NbdDevice> device, String guest) {

    /** Returns the volume of a block device, if the export is a grant. */
    public static Optional<Freezable> ofDevice(String export, long volumeId, NbdDevice device) {
        return PublishedName.of(export)
                .map(grant -> new Freezable(grant, volumeId, Optional.of(device), ""));
    }

    /** Returns the volume of a process, if the export is a grant. */
    public static Optional<Freezable> ofProcess(String export, long volumeId, String guest) {
        return PublishedName.of(export)
                .map(grant -> new Freezable(grant, volumeId, Optional.empty(), guest));
    }

    /** Returns the arguments of the script for each thing that it must freeze now. */
    Set<List<String>> targets() {
        return guest.isEmpty()
                ? device.stream()
                        .flatMap(Freezable::mountPoints)
                        .map(directory -> List.of("mount", directory))
                        .collect(Collectors.toSet())
                : Set.of(List.of("guest", guest));
    }

    /**
     * Returns a directory for each file system on the device, its partitions and logical volumes.
     */
    private static Stream<String> mountPoints(NbdDevice device) {
        Set<String> parts =
                new Tool("lsblk", "util-linux")
                        .run("--noheadings", "--paths", "--raw", "--output=NAME", device.toString())
                        .lines()
                        .collect(Collectors.toSet());
        Map<String, String> visible = new LinkedHashMap<>();
        Set<String> mounted = new TreeSet<>();
        for (JsonNode mount :
                new Tool("findmnt", "util-linux")
                        .json("--json", "--list", "--nofsroot", "--output=SOURCE,TARGET")
                        .path("filesystems")) {
            String source = mount.path("source").asString("");
            visible.put(
                    mount.path("target").asString(""),
                    source); // a later mount hides an earlier one
            if (parts.contains(source)) {
                mounted.add(source);
            }
        }
        return mounted.stream()
                .map(source ->
                        visible.entrySet().stream()
                                .filter(entry -> entry.getValue().equals(source))
                                .map(Map.Entry::getKey)
                                .findFirst()
                                .orElseThrow(() ->
                                        StorageException.invalid(
                                                "another mount hides the file system on "
                                                        + source)));
    }
}
