package io.ashlar.dataplane.store.log;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.log.format.BlockTag;
import io.ashlar.dataplane.store.log.format.DeviceTable;
import io.ashlar.dataplane.store.log.format.LogRecord;
import io.ashlar.dataplane.store.log.format.MapRoot;
import io.ashlar.dataplane.store.log.state.BlockMap;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.MapPage;
import io.ashlar.dataplane.store.log.state.MirrorState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Checks a recovered device against the guarantees that it gave before the crash. */
final class CrashCheck {

    private final CrashWorkload workload;
    private final String bootAfterPowerLoss;

    CrashCheck(CrashWorkload workload, String bootAfterPowerLoss) {
        this.workload = workload;
        this.bootAfterPowerLoss = bootAfterPowerLoss;
    }

    /** Returns the first violation after a power loss or a process crash. */
    Optional<String> violation(ForgetfulDisk left, int done, boolean powerLost, long salt)
            throws IOException {
        DeviceEnvironment after = environment(powerLost ? bootAfterPowerLoss : "boot-1", salt);
        BenchDevice device;
        try {
            device = new BenchDevice(left, after);
        } catch (RuntimeException e) {
            return Optional.of("does not open: " + e);
        }
        Map<MirrorId, StoredMirror> found =
                device.recovered().stream().collect(Collectors.toMap(StoredMirror::id, m -> m));
        for (Map.Entry<MirrorId, MirrorHistory> e : workload.histories.entrySet()) {
            Optional<StoredMirror> mirror = Optional.ofNullable(found.get(e.getKey()));
            Optional<String> wrong =
                    mirror.isPresent()
                            ? presence(device, mirror.get(), e.getValue(), done, powerLost)
                            : absence(e.getValue(), done);
            if (wrong.isPresent()) {
                return wrong.map(w -> "mirror " + e.getKey() + " after " + done + ": " + w);
            }
        }
        Optional<String> miscounted = compression(device.device());
        if (miscounted.isPresent()) {
            return miscounted;
        }
        Optional<String> wrongTag = tags(device.device(), powerLost);
        if (wrongTag.isPresent()) {
            return wrongTag;
        }
        return (salt & 3) == 0 ? keepsWorking(device, left, salt) : Optional.empty();
    }

    static DeviceEnvironment environment(String bootId, long salt) {
        java.util.Random random = new java.util.Random(salt);
        return Samples.environment(bootId, random::nextLong);
    }

    private static Optional<String> absence(MirrorHistory history, int done) {
        return history.mayBeAbsent(done) ? Optional.empty() : Optional.of("is gone");
    }

    private Optional<String> presence(
            BenchDevice device,
            StoredMirror mirror,
            MirrorHistory history,
            int done,
            boolean powerLost) {
        int number = (int) mirror.label().extent().value() - 100;
        if (!history.mayBePresent(number, done)) {
            return Optional.of("incarnation " + number + " is there");
        }
        MirrorHistory.Incarnation incarnation = history.incarnation(number);
        if (!incarnation.allowsAccepted(mirror.standing().accepted(), done)) {
            return Optional.of("accepted epoch is " + mirror.standing().accepted());
        }
        boolean unclean = workload.mayBeClean.stream().noneMatch(w -> w[0] <= done && done <= w[1]);
        if (unclean && mirror.standing().suspect() != powerLost) {
            return Optional.of("suspect is " + mirror.standing().suspect());
        }
        String text = text(device, mirror, mirror.label().extentBlocks());
        return incarnation.allows(text, done, powerLost)
                ? Optional.empty()
                : Optional.of(incarnation.describe(text, done, powerLost) + ": " + text);
    }

    /** Renders the first blocks of a mirror as {@link ModelMirror} does. */
    static String text(BenchDevice device, StoredMirror mirror, long blocks) {
        TreeMap<Long, List<ModelMirror.Cell>> cells = new TreeMap<>();
        BlockSet left = new BlockSet();
        left.add(Samples.range(0, 3 * Blocks.PER_PAGE));
        for (int page = 3; page < blocks / Blocks.PER_PAGE; page++) {
            left.addPage(page, ModelMirror.SAMPLE.toLongArray());
        }
        while (!left.isEmpty()) {
            int page = left.nextPage(0);
            StoreAnswer answer =
                    device.settle(mirror.id(), new StoreRequest.ReadImage(page, left.mask(page)));
            if (!(answer instanceof StoreAnswer.Image(PageImage image))) {
                return "unreadable: " + answer;
            }
            left.removePage(page, image.mask());
            int data = 0;
            for (int i = 0; i < image.indexes().length; i++) {
                if (neverChanged(image, i)) {
                    continue; // true of most blocks; the model's text omits them
                }
                byte kind = image.kinds()[i];
                int checksum = kind == PageImage.DATA ? image.data().checksums()[data++] : 0;
                cells.computeIfAbsent(image.block(i), block -> new ArrayList<>())
                        .add(new ModelMirror.Cell(kind, image.seqs()[i], checksum));
            }
        }
        return ModelMirror.text(mirror.last(), mirror.stale(), mirror.cuts(), cells);
    }

    /** Returns whether this version is a block's initial hole, and its only version. */
    private static boolean neverChanged(PageImage image, int i) {
        return image.kinds()[i] == PageImage.HOLE
                && image.seqs()[i] == 0
                && (i == 0 || image.block(i - 1) != image.block(i))
                && (i + 1 == image.kinds().length || image.block(i + 1) != image.block(i));
    }

    /** Checks that data written and synced after the crash survives another crash. */
    private static Optional<String> keepsWorking(BenchDevice device, ForgetfulDisk disk, long salt)
            throws IOException {
        for (StoredMirror mirror : device.recovered()) {
            StoreAnswer answer =
                    device.settle(
                            mirror.id(),
                            Samples.write(
                                    mirror.last().epoch() + 1,
                                    mirror.last().seq() + 1,
                                    7,
                                    Samples.payload(salt, 1)));
            if (!(answer instanceof StoreAnswer.Done)
                    || !(device.settle(mirror.id(), new StoreRequest.Sync())
                            instanceof StoreAnswer.Done)) {
                continue; // full
            }
            ForgetfulDisk.Cursor cursor = disk.new Cursor();
            while (cursor.advance()) {}
            BenchDevice again =
                    new BenchDevice(
                            cursor.crashed(ForgetfulDisk.NONE), environment("boot-3", salt + 1));
            StoredMirror later =
                    again.recovered().stream()
                            .filter(m -> m.id().equals(mirror.id()))
                            .findFirst()
                            .orElseThrow();
            if (later.last().seq() != mirror.last().seq() + 1) {
                return Optional.of("lost what was synced after a crash: " + later.last());
            }
        }
        return Optional.empty();
    }

    /**
     * Checks that the tags of live blocks hold the checksums of the maps. A power loss may tear a
     * tag, which then must not match.
     */
    private static Optional<String> tags(Device device, boolean powerLost) throws IOException {
        if (device.version < DeviceTable.TAGS) {
            return device.segments.taggedFrom() == MapRoot.UNTAGGED
                    ? Optional.empty()
                    : Optional.of("tags in an older format");
        }
        for (MirrorState mirror : device.mirrors.values()) {
            for (long block = 0; block < mirror.row.label().extentBlocks(); block++) {
                MapPage page = mirror.map.pageOf(block);
                int index = BlockMap.indexOf(block);
                OptionalLong binding =
                        device.segments.tagBinding(page.at(index), mirror.row.id().value(), block);
                if (binding.isPresent()) {
                    ByteBuffer tag =
                            ByteBuffer.allocate(BlockTag.BYTES).order(ByteOrder.LITTLE_ENDIAN);
                    device.log.read(tag, page.at(index) + page.entry(index).storedBytes());
                    if (BlockTag.matches(tag.getLong(0), binding.getAsLong())
                            ? BlockTag.checksum(tag.getLong(0)) != page.checksum(index)
                            : !powerLost) {
                        return Optional.of("block " + block + " has a wrong tag");
                    }
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Compares the segments' live blocks and savings with the maps, and checks that older releases
     * refuse compressed blocks.
     */
    static Optional<String> compression(Device device) {
        if (device.version < DeviceTable.COMPRESSION) {
            return device.segments.savedBytes() == 0
                    ? Optional.empty()
                    : Optional.of("compressed blocks in an older format");
        }
        List<BlockMap> maps = new ArrayList<>(device.dropped);
        device.mirrors.values().forEach(mirror -> maps.addAll(mirror.versions.maps()));
        long[] saved = new long[device.segments.planned()];
        int[] live = new int[saved.length];
        for (BlockMap map : maps) {
            for (int number : map.existing(new LogRecord.Pages(0, map.pages())).toArray()) {
                MapPage page = map.page(number);
                for (int i = 0; i < Blocks.PER_PAGE; i++) {
                    saved[device.segments.of(page.at(i))] += page.savedBytes(i);
                    live[device.segments.of(page.at(i))] += Long.signum(page.at(i));
                }
            }
        }
        return Arrays.equals(saved, device.segments.savings())
                        && Arrays.equals(live, device.segments.liveBlocks())
                ? Optional.empty()
                : Optional.of("the counts differ from the maps");
    }
}
