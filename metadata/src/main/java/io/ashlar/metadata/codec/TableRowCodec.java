package io.ashlar.metadata.codec;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.proto.Rows;

/** Encodes and decodes the rows in an export of the mapping tables. */
public final class TableRowCodec {

    private TableRowCodec() {}

    /** Converts to protobuf. */
    public static Rows.TableRow encode(TableRow row) {
        Rows.TableRow.Builder p = Rows.TableRow.newBuilder();
        switch (row) {
            case TableRow.Cluster(var r) -> p.setCluster(RowCodec.encode(r));
            case TableRow.Server(var r) -> p.setServer(RowCodec.encode(r));
            case TableRow.Device(var r) -> p.setDevice(RowCodec.encode(r));
            case TableRow.Volume(var r) -> p.setVolume(RowCodec.encode(r));
            case TableRow.Extent(var r) -> p.setExtent(RowCodec.encode(r));
            case TableRow.Mirror(var r) -> p.setMirror(RowCodec.encode(r));
            case TableRow.Snapshot(var r) -> p.setSnapshot(RowCodec.encode(r));
            case TableRow.Schedule(var r) -> p.setSchedule(RowCodec.encode(r));
            case TableRow.Job(var r) -> p.setJob(JobCodec.encode(r));
            case TableRow.Runner(var r) -> p.setRunner(JobCodec.encode(r));
            case TableRow.Backup(var r) -> p.setBackup(JobCodec.encode(r));
            case TableRow.Rewrite(var r) -> p.setRewrite(RewriteCodec.encode(r));
            case TableRow.Request(var id, var made) ->
                    p.getRequestBuilder().setId(IdCodec.uuid(id)).setMade(made.value());
        }
        return p.build();
    }

    /**
     * Converts from protobuf.
     *
     * @throws IllegalArgumentException if a value is out of range
     * @throws io.ashlar.common.error.StorageException {@code WRONG_VERSION} for a row of a table
     *     that only a later version has
     */
    public static TableRow decode(Rows.TableRow p) {
        return switch (p.getKindCase()) {
            case CLUSTER -> new TableRow.Cluster(RowCodec.decode(p.getCluster()));
            case SERVER -> new TableRow.Server(RowCodec.decode(p.getServer()));
            case DEVICE -> new TableRow.Device(RowCodec.decode(p.getDevice()));
            case VOLUME -> new TableRow.Volume(RowCodec.decode(p.getVolume()));
            case EXTENT -> new TableRow.Extent(RowCodec.decode(p.getExtent()));
            case MIRROR -> new TableRow.Mirror(RowCodec.decode(p.getMirror()));
            case SNAPSHOT -> new TableRow.Snapshot(RowCodec.decode(p.getSnapshot()));
            case SCHEDULE -> new TableRow.Schedule(RowCodec.decode(p.getSchedule()));
            case JOB -> new TableRow.Job(JobCodec.decode(p.getJob()));
            case RUNNER -> new TableRow.Runner(JobCodec.decode(p.getRunner()));
            case BACKUP -> new TableRow.Backup(JobCodec.decode(p.getBackup()));
            case REWRITE -> new TableRow.Rewrite(RewriteCodec.decode(p.getRewrite()));
            case REQUEST ->
                    new TableRow.Request(
                            IdCodec.uuid(p.getRequest().getId()),
                            new VolumeId(p.getRequest().getMade()));
            case KIND_NOT_SET -> throw Parsing.unknownKind("row");
        };
    }
}
