package io.ashlar.metadata.catalog.plan;

import static io.ashlar.metadata.catalog.plan.Plan.Answered;
import static io.ashlar.metadata.catalog.plan.Plan.Proposed;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ObjectNames;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.value.Copy;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Plan.Answered;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.EncryptionRule;
import io.ashlar.metadata.catalog.rules.JobRule;
import io.ashlar.metadata.catalog.rules.KeyHolders;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Placement;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.SettingsRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DrillVolume;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.LongStream;

/** Validates the commands that create or grow a volume, and turns them into log events. */
final class VolumePlans {
    static final long MIN_EXTENT = 1L << 20;

    /** The largest extent whose blocks a resync can list in one message between servers. */
    static final long MAX_EXTENT = 16L << 30;

    /**
     * The maximum number of extents of a volume, which bounds the size of an event, an answer and a
     * takeover. With the default extent size, it allows volumes of 64 TiB.
     */
    static final int MAX_EXTENTS = 4096;

    private VolumePlans() {}

    static Plan create(TablesView tables, LeaderView leader, Command.CreateVolume c) {
        Plan creation =
                repeated(tables, c.request(), c.name())
                        .orElseGet(() ->
                                create(
                                        tables,
                                        leader,
                                        withKey(tables, leader, c),
                                        Optional.empty()));
        return SettingsPlans.addTo(creation, SettingsPlans.parse(c.settings()));
    }

    private static Command.CreateVolume withKey(
            TablesView tables, LeaderView leader, Command.CreateVolume c) {
        return Copy.of(Command.CreateVolume.class, c)
                .with(
                        Command.CreateVolume::policy,
                        EncryptionRule.withKey(tables, leader, c.request(), c.policy()))
                .build();
    }

    /** Returns the answer to a repeated request, or empty if the request is new. */
    static Optional<Plan> repeated(TablesView tables, UUID request, String name) {
        Optional<VolumeId> created = tables.requests().get(request);
        if (created.isPresent() && !JobRule.isAlive(tables, created.get())) {
            throw Refusal.conflict(
                    "volume '" + name + "' was created by this request and then deleted");
        }
        return created.map(id -> new Answered(Views.answer(tables, id)));
    }

    /** Plans a request that is not a repetition. */
    static Plan create(
            TablesView tables, LeaderView leader, Command.CreateVolume c, Optional<Origin> origin) {
        checkName("volume", c.name());
        checkUnused(tables, c.name());
        NamingPlans.checkLabels(c.labels());
        NamingPlans.checkCompression(c.labels(), c.policy());
        if (c.policy().key().isPresent()) {
            leader.requireReports(tables);
            KeyHolders.checkAnyServerHas(tables, leader.reports(), c.policy().key().get());
        }
        long extentBytes = extentBytes(c);
        if (!VolumeRow.isBlockSize(c.blockBytes())) {
            throw Refusal.invalid(
                    "block size %s of volume '%s' must be 512 or 4096"
                            .formatted(c.blockBytes(), c.name()));
        }
        int extents = extents(c.name(), c.sizeBytes(), extentBytes, c.blockBytes());
        return new Proposed(placed(tables, leader, c, extentBytes, extents, origin));
    }

    /** Refuses a name that a volume has or reserves. The message names no other volume. */
    static void checkUnused(TablesView tables, String name) {
        if (tables.names().get(name).isPresent()) {
            throw Refusal.alreadyExists(
                    !Views.namedOrRetained(tables, name).live()
                            ? "deleted volume '%s' still has snapshots; choose another name or delete them first"
                                    .formatted(name)
                            : "volume '"
                                    + name
                                    + "' exists; choose another name or delete it first");
        }
        if (tables.table(Schema.FORMER_NAMES).get(name).isPresent()) {
            throw Refusal.alreadyExists(
                    "'%s' is reserved for the NBD clients of a renamed volume; choose another name, or see 'ashlar volume show %s'"
                            .formatted(name, name));
        }
    }

    /** Returns the row of a volume, and refuses a deleted one and that of a drill. */
    static VolumeRow existing(TablesView tables, VolumeId id) {
        VolumeRow row = LeasePlans.volume(tables, id);
        if (!row.live()) {
            throw Refusal.notFound("volume '" + row.name() + "' was deleted");
        }
        if (DrillVolume.isName(row.name())) {
            throw Refusal.inUse("volume " + id + " is the temporary volume of a restore drill");
        }
        return row;
    }

    /** Checks the name of a volume, snapshot, runner or token. */
    static void checkName(String kind, String name) {
        if (!ObjectNames.isValid(name)) {
            throw Refusal.invalid(
                    "%s name '%s' must be %s".formatted(kind, name, ObjectNames.FORM));
        }
    }

    private static long extentBytes(Command.CreateVolume c) {
        long bytes = c.extentBytes() == 0 ? VolumePolicy.DEFAULT_EXTENT : c.extentBytes();
        if (bytes < MIN_EXTENT || bytes > MAX_EXTENT || bytes % MIN_EXTENT != 0) {
            throw Refusal.invalid(
                    "extent size "
                            + bytes
                            + " of volume '"
                            + c.name()
                            + "' must be a multiple of 1MiB, at most 16GiB");
        }
        return bytes;
    }

    /** Validates a volume size, and returns its number of extents. */
    static int extents(String volume, long size, long extentBytes, int blockBytes) {
        if (size < blockBytes || size % blockBytes != 0) {
            throw Refusal.invalid(
                    "size %s of volume '%s' must be a multiple of %s bytes, at least %s"
                            .formatted(size, volume, blockBytes, blockBytes));
        }
        long count = (size - 1) / extentBytes + 1;
        if (count > MAX_EXTENTS) {
            throw Refusal.invalid(
                    "size %s of volume '%s' needs %s extents of %s, but the maximum is %s: ask for at most %s, or for larger extents"
                            .formatted(
                                    new ByteSize(size),
                                    volume,
                                    count,
                                    new ByteSize(extentBytes),
                                    MAX_EXTENTS,
                                    new ByteSize(extentBytes * MAX_EXTENTS)));
        }
        return (int) count;
    }

    private static Event placed(
            TablesView tables,
            LeaderView leader,
            Command.CreateVolume c,
            long extentBytes,
            int count,
            Optional<Origin> origin) {
        Counters next = tables.cluster().next();
        VolumeRow row =
                new VolumeRow(
                                new VolumeId(next.nextVolume()),
                                c.name(),
                                c.sizeBytes(),
                                extentBytes,
                                ids(next, count),
                                c.policy().withMinCopiesDeferred(false),
                                Lease.NEVER)
                        .withOrigin(origin)
                        .withBlockBytes(c.blockBytes())
                        .withLabels(SettingsRule.storedLabels(Map.of(), c.labels()));
        // A clone must not keep its data in the blocks of a parent that is not encrypted.
        if (c.policy().key().isPresent()
                && origin.filter(from ->
                                tables.volumes().require(from.volume()).policy().key().isEmpty())
                        .isPresent()) {
            row = row.asFlattening();
        }
        NewExtents placed = NewExtents.from(0, row, next, Placement.over(tables, leader));
        return new Event.VolumeCreated(
                c.request(), next, row, placed.extents(), placed.locations());
    }

    /** Returns the next extent ids. */
    static List<ExtentId> ids(Counters next, int count) {
        return LongStream.range(next.nextExtent(), next.nextExtent() + count)
                .mapToObj(ExtentId::new)
                .toList();
    }

    static Plan grow(TablesView tables, LeaderView leader, Command.GrowVolume c) {
        VolumeRow row = existing(tables, c.volume());
        if (c.sizeBytes() == row.sizeBytes()) {
            return new Answered(Views.answer(tables, row.id()));
        }
        if (c.sizeBytes() < row.sizeBytes()) {
            throw Refusal.invalid(
                    "volume '%s' has %s, and volumes cannot shrink"
                            .formatted(row.name(), new ByteSize(row.sizeBytes())));
        }
        int has = row.extents().size();
        int count = extents(row.name(), c.sizeBytes(), row.extentBytes(), row.blockBytes());
        Counters next = tables.cluster().next();
        VolumeRow grown = row.grown(c.sizeBytes(), ids(next, count - has));
        checkCapacity(tables, grown, has - 1, grown.extentSize(has - 1) - row.extentSize(has - 1));
        NewExtents placed =
                count == has
                        ? new NewExtents(List.of(), List.of())
                        : NewExtents.from(has, grown, next, Placement.over(tables, leader));
        return new Proposed(
                new Event.VolumeGrown(
                        row.id(),
                        row.sizeBytes(),
                        c.sizeBytes(),
                        next,
                        placed.extents(),
                        placed.locations()));
    }

    /** Checks that the devices of the growing extent stay within the overcommit limit. */
    private static void checkCapacity(TablesView tables, VolumeRow volume, int index, long more) {
        ExtentRow extent = tables.extents().require(volume.extents().get(index));
        for (MirrorId mirror : extent.mirrors()) {
            LocationRow at = tables.locations().require(mirror);
            DeviceRow device = tables.devices().require(at.device());
            Usage usage = Views.usage(tables, device.id());
            if (more > 0 && !Placement.fits(device, usage.bytes() + more)) {
                throw new Refusal(
                        ErrorCode.NO_SPACE,
                        "volume '%s': device %s of server '%s' has no capacity for %s more (a device can be overcommitted to %s times its capacity): drain it, or add devices"
                                .formatted(
                                        volume.name(),
                                        device.path(),
                                        at.server(),
                                        new ByteSize(more),
                                        DeviceRow.OVERCOMMIT));
            }
        }
    }
}
