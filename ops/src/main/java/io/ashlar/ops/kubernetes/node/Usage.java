package io.ashlar.ops.kubernetes.node;

import csi.v1.Csi.NodeGetVolumeStatsResponse;
import csi.v1.Csi.VolumeUsage;
import csi.v1.Csi.VolumeUsage.Unit;
import io.ashlar.ops.kubernetes.service.Responses;
import io.ashlar.ops.tool.Tool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Reads the size and usage of an attached volume. */
final class Usage {

    static final String FORMAT = "--format=%S %b %f %a %c %d";

    private static final Tool STAT = new Tool("stat", "coreutils");
    private static final Tool BLOCKDEV = new Tool("blockdev", "util-linux");

    private Usage() {}

    /** The usage of the file system at a path, or just the size of a raw block volume. */
    static List<VolumeUsage> of(Path path, Path device) {
        if (!Files.isDirectory(path)) {
            return ofSize(size(device));
        }
        return parse(STAT.run("--file-system", FORMAT, path.toString()));
    }

    /** Parses what {@code stat --file-system} prints with {@link #FORMAT}. */
    static List<VolumeUsage> parse(String output) {
        long[] fields =
                Stream.of(output.strip().split(" ", -1)).mapToLong(Long::parseLong).toArray();
        long unit = fields[0];
        long blocks = fields[1];
        long free = fields[2];
        long available = fields[3];
        long inodes = fields[4];
        long freeInodes = fields[5];
        return List.of(
                usage(available * unit, blocks * unit, (blocks - free) * unit, Unit.BYTES),
                usage(freeInodes, inodes, inodes - freeInodes, Unit.INODES));
    }

    /** The usage of a volume of which only the size is known. */
    static List<VolumeUsage> ofSize(long bytes) {
        return List.of(usage(0, bytes, 0, Unit.BYTES));
    }

    private static VolumeUsage usage(long available, long total, long used, Unit unit) {
        return VolumeUsage.newBuilder()
                .setAvailable(available)
                .setTotal(total)
                .setUsed(used)
                .setUnit(unit)
                .build();
    }

    static NodeGetVolumeStatsResponse response(
            List<VolumeUsage> usage, boolean abnormal, String message) {
        return NodeGetVolumeStatsResponse.newBuilder()
                .addAllUsage(usage)
                .setVolumeCondition(Responses.condition(abnormal, message))
                .build();
    }

    static boolean readOnly(Path device) {
        return BLOCKDEV.run("--getro", device.toString()).strip().equals("1");
    }

    static long size(Path device) {
        return Long.parseLong(BLOCKDEV.run("--getsize64", device.toString()).strip());
    }
}
