package io.ashlar.metadata.codec;

import io.ashlar.metadata.proto.internal.ProblemMessages;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.proto.internal.ReplicationRows;
import io.ashlar.metadata.model.replication.settings.MemberSchedule;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ClusterRow;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.NewsRange;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.RequestResult;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.proto.Events;
import io.ashlar.metadata.proto.Requests;
import io.ashlar.metadata.proto.Rows;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * The types that {@link RecordMapper} does not convert by name: their released encoding is
 * irregular, or they are read with every lease and heartbeat. A conversion is linked only when its
 * type is asked for, which keeps the start of the CLI short.
 */
final class HandwrittenConversions {

    private HandwrittenConversions() {}

    static Optional<Conversion> of(Class<?> type) {
        if (type.isEnum()) {
            return numberedConstant(type);
        }
        return value(type).or(() -> volumeRow(type)).or(() -> otherRow(type));
    }

    private static Optional<Conversion> value(Class<?> type) {
        if (type == UUID.class) {
            return Optional.of(
                    Conversion.of(UUID.class, Rows.Uuid.class, IdCodec::uuid, IdCodec::uuid));
        }
        if (type == Problem.class) {
            return Optional.of(
                    Conversion.of(
                            Problem.class,
                            ProblemMessages.Problem.class,
                            ReportCodec::encode,
                            ReportCodec::decode));
        }
        if (type == Duration.class) {
            return Optional.of(
                    Conversion.of(
                            Duration.class,
                            Long.class,
                            TimeUnit.MILLISECONDS::convert,
                            Duration::ofMillis));
        }
        if (type == VolumePolicy.class) {
            return Optional.of(
                    Conversion.of(
                            VolumePolicy.class,
                            Rows.Policy.class,
                            IdCodec::policy,
                            IdCodec::policy));
        }
        if (type == Publications.class) {
            return Optional.of(
                    Conversion.of(
                            Publications.class,
                            Rows.Publications.class,
                            RowCodec::encode,
                            RowCodec::decode));
        }
        if (type == ClusterSettings.class) {
            return Optional.of(
                    Conversion.of(
                            ClusterSettings.class,
                            Rows.Settings.class,
                            RowCodec::encode,
                            RowCodec::decode));
        }
        if (type == Command.class) {
            return Optional.of(
                    Conversion.of(
                            Command.class,
                            Requests.Command.class,
                            CommandCodec::encode,
                            CommandCodec::decode));
        }
        if (type == Event.class) {
            return Optional.of(
                    Conversion.of(
                            Event.class,
                            Events.Event.class,
                            EventCodec::encode,
                            EventCodec::decode));
        }
        if (type == TableRow.class) {
            return Optional.of(
                    Conversion.of(
                            TableRow.class,
                            Rows.TableRow.class,
                            TableRowCodec::encode,
                            TableRowCodec::decode));
        }
        return Optional.empty();
    }

    private static Optional<Conversion> volumeRow(Class<?> type) {
        if (type == VolumeRow.class) {
            return Optional.of(
                    Conversion.of(
                            VolumeRow.class,
                            Rows.VolumeRow.class,
                            RowCodec::encode,
                            RowCodec::decode));
        }
        if (type == ExtentRow.class) {
            return Optional.of(
                    Conversion.of(
                            ExtentRow.class,
                            Rows.ExtentRow.class,
                            RowCodec::encode,
                            RowCodec::decode));
        }
        if (type == LocationRow.class) {
            return Optional.of(
                    Conversion.of(
                            LocationRow.class,
                            Rows.LocationRow.class,
                            RowCodec::encode,
                            RowCodec::decode));
        }
        if (type == SnapshotRow.class) {
            return Optional.of(
                    Conversion.of(
                            SnapshotRow.class,
                            Rows.SnapshotRow.class,
                            RowCodec::encode,
                            RowCodec::decode));
        }
        if (type == ScheduleRow.class) {
            return Optional.of(
                    Conversion.of(
                            ScheduleRow.class,
                            Rows.ScheduleRow.class,
                            ScheduleCodec::encode,
                            ScheduleCodec::decode));
        }
        if (type == MemberSchedule.class) {
            return Optional.of(
                    Conversion.of(
                            MemberSchedule.class,
                            ReplicationRows.MemberSchedule.class,
                            ScheduleCodec::encode,
                            ScheduleCodec::decode));
        }
        if (type == JobRow.class) {
            return Optional.of(
                    Conversion.of(
                            JobRow.class,
                            Rows.JobRow.class,
                            ScheduleCodec::encode,
                            ScheduleCodec::decode));
        }
        return Optional.empty();
    }

    private static Optional<Conversion> otherRow(Class<?> type) {
        if (type == ServerRow.class) {
            return Optional.of(
                    Conversion.of(
                            ServerRow.class,
                            Rows.ServerRow.class,
                            RowCodec::encode,
                            RowCodec::decode));
        }
        if (type == DeviceRow.class) {
            return Optional.of(
                    Conversion.of(
                            DeviceRow.class,
                            Rows.DeviceRow.class,
                            RowCodec::encode,
                            RowCodec::decode));
        }
        if (type == ClusterRow.class) {
            return Optional.of(
                    Conversion.of(
                            ClusterRow.class,
                            Rows.ClusterRow.class,
                            RowCodec::encode,
                            RowCodec::decode));
        }
        if (type == Usage.class) {
            return Optional.of(
                    Conversion.of(
                            Usage.class, Rows.UsageRow.class, RowCodec::encode, RowCodec::decode));
        }
        if (type == NewsRow.class) {
            return Optional.of(
                    Conversion.of(
                            NewsRow.class,
                            Rows.NewsRow.class,
                            NewsCodec::encode,
                            NewsCodec::decode));
        }
        if (type == NewsRange.class) {
            return Optional.of(
                    Conversion.of(
                            NewsRange.class,
                            Rows.NewsRange.class,
                            NewsCodec::encode,
                            NewsCodec::decode));
        }
        return Optional.empty();
    }

    private static Optional<Conversion> numberedConstant(Class<?> type) {
        if (type == ErrorCode.class) {
            return Optional.of(
                    Conversion.of(
                            ErrorCode.class,
                            Integer.class,
                            ErrorCode::number,
                            ErrorCode::ofNumber));
        }
        if (type == MirrorMove.Reason.class) {
            return Optional.of(
                    Conversion.of(
                            MirrorMove.Reason.class,
                            Integer.class,
                            BalanceCodec::number,
                            BalanceCodec::reason));
        }

        if (type == Role.class) {
            return indexed(
                    Role.class,
                    "role",
                    List.of(Role.VIEWER, Role.VOLUMES, Role.ADMIN, Role.REPLICATION));
        }
        if (type == OperationRow.State.class) {
            return indexed(
                    OperationRow.State.class,
                    "state of an operation",
                    List.of(
                            OperationRow.State.RUNNING,
                            OperationRow.State.SUCCEEDED,
                            OperationRow.State.FAILED));
        }
        if (type == RequestResult.Kind.class) {
            return indexed(
                    RequestResult.Kind.class,
                    "result",
                    List.of(
                            RequestResult.Kind.DONE,
                            RequestResult.Kind.VOLUME,
                            RequestResult.Kind.RETAINED_VOLUME,
                            RequestResult.Kind.SNAPSHOTS,
                            RequestResult.Kind.SCHEDULE,
                            RequestResult.Kind.JOB));
        }
        return Optional.empty();
    }

    /** A constant's number is its index in the list. */
    private static <E> Optional<Conversion> indexed(Class<E> type, String what, List<E> constants) {
        return Optional.of(
                Conversion.of(
                        type,
                        Integer.class,
                        constants::indexOf,
                        number -> Parsing.constant(constants, number, what)));
    }
}
