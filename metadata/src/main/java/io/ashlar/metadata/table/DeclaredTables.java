package io.ashlar.metadata.table;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.DeviceMirror;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.EndedSnapshot;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Receipt;
import io.ashlar.metadata.model.ReceiptNumber;
import io.ashlar.metadata.model.ReceiptRange;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerVolume;
import io.ashlar.metadata.model.SnapshotHeir;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.StoredOperation;
import io.ashlar.metadata.model.TokenKey;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VolumeExtent;
import io.ashlar.metadata.model.VolumeRow;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Implements the tables of {@link Schema}, and their released accessors, with one method that opens
 * a table. A table is opened at its first use. Concurrent readers may each open it.
 */
public abstract class DeclaredTables implements Tables {

    private final @Nullable Table<?, ?>[] opened = new Table<?, ?>[Schema.tables().size()];

    /** Opens no table yet. */
    protected DeclaredTables() {}

    /** Returns the implementation of a table. */
    protected abstract <K, V> Table<K, V> open(TableSpec<K, V> spec);

    /** Sets the implementation of a table, in place of {@link #open}. */
    protected final <K, V> void use(TableSpec<K, V> spec, Table<K, V> table) {
        opened[spec.index()] = table;
    }

    @Override
    public final <K, V> Table<K, V> table(TableSpec<K, V> spec) {
        @SuppressWarnings("unchecked") // use() stores only a table of the spec's types
        Table<K, V> table = (Table<K, V>) opened[spec.index()];
        if (table == null) {
            table = open(spec);
            use(spec, table);
        }
        return table;
    }

    @Override
    public Table<VolumeId, VolumeRow> volumes() {
        return table(Schema.VOLUMES);
    }

    @Override
    public Table<String, VolumeId> names() {
        return table(Schema.NAMES);
    }

    @Override
    public Table<UUID, VolumeId> requests() {
        return table(Schema.REQUESTS);
    }

    @Override
    public Table<ExtentId, ExtentRow> extents() {
        return table(Schema.EXTENTS);
    }

    @Override
    public Table<MirrorId, LocationRow> locations() {
        return table(Schema.LOCATIONS);
    }

    @Override
    public Table<ServerId, ServerRow> servers() {
        return table(Schema.SERVERS);
    }

    @Override
    public Table<DeviceId, DeviceRow> devices() {
        return table(Schema.DEVICES);
    }

    @Override
    public Table<DeviceId, Usage> usage() {
        return table(Schema.USAGE);
    }

    @Override
    public Table<DeviceMirror, VolumeExtent> placed() {
        return table(Schema.PLACED);
    }

    @Override
    public Table<ServerVolume, Long> held() {
        return table(Schema.HELD);
    }

    @Override
    public Table<HostSubsystem, Long> published() {
        return table(Schema.PUBLISHED);
    }

    @Override
    public Table<ExtentId, VolumeId> unsettled() {
        return table(Schema.UNSETTLED);
    }

    @Override
    public Table<SnapshotHeir, VolumeId> heirs() {
        return table(Schema.CLONES);
    }

    @Override
    public Table<SnapshotKey, SnapshotRow> snapshots() {
        return table(Schema.SNAPSHOTS);
    }

    @Override
    public Table<SnapshotId, VolumeId> planned() {
        return table(Schema.PLANNED);
    }

    @Override
    public Table<Long, EndedSnapshot> ended() {
        return table(Schema.ENDED);
    }

    @Override
    public Table<Long, ScheduleRow> schedules() {
        return table(Schema.SCHEDULES);
    }

    @Override
    public Table<Long, JobRow> jobs() {
        return table(Schema.JOBS);
    }

    @Override
    public Table<Long, RunnerRow> runners() {
        return table(Schema.RUNNERS);
    }

    @Override
    public Table<VolumeId, BackupRow> backups() {
        return table(Schema.BACKUPS);
    }

    @Override
    public Table<String, VolumeId> formerNames() {
        return table(Schema.FORMER_NAMES);
    }

    @Override
    public Table<Long, TokenRow> tokens() {
        return table(Schema.TOKENS);
    }

    @Override
    public Table<String, Quota> prefixUsage() {
        return table(Schema.PREFIX_USAGE);
    }

    @Override
    public Table<TokenKey, Receipt> receipts() {
        return table(Schema.RECEIPTS);
    }

    @Override
    public Table<ReceiptNumber, UUID> receiptOrder() {
        return table(Schema.RECEIPT_ORDER);
    }

    @Override
    public Table<Long, ReceiptRange> receiptRanges() {
        return table(Schema.RECEIPT_RANGES);
    }

    @Override
    public Table<TokenKey, StoredOperation> operations() {
        return table(Schema.OPERATIONS);
    }

    @Override
    public Table<UUID, Long> operationOwners() {
        return table(Schema.OPERATION_OWNERS);
    }

    @Override
    public Table<Long, NewsRow> news() {
        return table(Schema.NEWS);
    }
}
