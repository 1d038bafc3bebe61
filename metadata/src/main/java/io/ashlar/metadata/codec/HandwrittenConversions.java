package io.ashlar.metadata.codec;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.MirrorCheck;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.RequestResult;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeState;
import io.ashlar.metadata.model.replication.settings.MemberSchedule;
import io.ashlar.metadata.proto.Events;
import io.ashlar.metadata.proto.Members;
import io.ashlar.metadata.proto.ProblemMessages;
import io.ashlar.metadata.proto.ReplicationRows;
import io.ashlar.metadata.proto.Requests;
import io.ashlar.metadata.proto.Rows;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The types that {@link RecordMapper} does not convert by name, because their released encoding is
 * irregular, or because they are converted very often. A conversion is linked only when its type is
 * asked for, which keeps the start of the CLI short.
 */
final class HandwrittenConversions {

    private HandwrittenConversions() {}

    static Optional<Conversion> of(Class<?> type) {
        return type.isEnum() ? numberedConstant(type) : row(type).or(() -> message(type));
    }

    private static <V, P> Optional<Conversion> of(
            Class<V> type, Class<P> wire, Function<V, P> encode, Function<P, V> decode) {
        return Optional.of(Conversion.of(type, wire, encode, decode));
    }

    private static Optional<Conversion> row(Class<?> type) {
        if (type == UUID.class) {
            return of(UUID.class, Rows.Uuid.class, RowCodec::encode, RowCodec::decode);
        }
        if (type == Duration.class) {
            return of(
                    Duration.class, Long.class, TimeUnit.MILLISECONDS::convert, Duration::ofMillis);
        }
        if (type == MasterId.class) {
            return of(MasterId.class, String.class, MasterId::toString, MasterId::parse);
        }
        if (type == VolumeRow.class) {
            return of(
                    VolumeRow.class,
                    Rows.VolumeRow.class,
                    VolumeCodec::encode,
                    VolumeCodec::decode);
        }
        if (type == VolumePolicy.class) {
            return of(
                    VolumePolicy.class,
                    Rows.Policy.class,
                    VolumeCodec::encode,
                    VolumeCodec::decode);
        }
        if (type == ExtentRow.class) {
            return of(
                    ExtentRow.class,
                    Rows.ExtentRow.class,
                    ExtentCodec::encode,
                    ExtentCodec::decode);
        }
        if (type == LocationRow.class) {
            return of(
                    LocationRow.class,
                    Rows.LocationRow.class,
                    ExtentCodec::encode,
                    ExtentCodec::decode);
        }
        if (type == ExtentCut.class) {
            return of(
                    ExtentCut.class,
                    Rows.ExtentCut.class,
                    ExtentCodec::encode,
                    ExtentCodec::decode);
        }
        if (type == Publications.Publication.class) {
            return of(
                    Publications.Publication.class,
                    Rows.Publication.class,
                    RowCodec::encode,
                    RowCodec::decode);
        }
        if (type == SnapshotRow.class) {
            return of(
                    SnapshotRow.class, Rows.SnapshotRow.class, RowCodec::encode, RowCodec::decode);
        }
        if (type == ScheduleRow.class) {
            return of(
                    ScheduleRow.class,
                    Rows.ScheduleRow.class,
                    ScheduleCodec::encode,
                    ScheduleCodec::decode);
        }
        if (type == JobRow.class) {
            return of(
                    JobRow.class, Rows.JobRow.class, ScheduleCodec::encode, ScheduleCodec::decode);
        }
        if (type == MemberSchedule.class) {
            return of(
                    MemberSchedule.class,
                    ReplicationRows.MemberSchedule.class,
                    ScheduleCodec::encode,
                    ScheduleCodec::decode);
        }
        if (type == TableRow.class) {
            return of(
                    TableRow.class,
                    Rows.TableRow.class,
                    TableRowCodec::encode,
                    TableRowCodec::decode);
        }
        return Optional.empty();
    }

    private static Optional<Conversion> message(Class<?> type) {
        if (type == Command.class) {
            return of(
                    Command.class,
                    Requests.Command.class,
                    CommandCodec::encode,
                    CommandCodec::decode);
        }
        if (type == Event.class) {
            return of(Event.class, Events.Event.class, EventCodec::encode, EventCodec::decode);
        }
        if (type == Command.MemberChange.class) {
            return of(
                    Command.MemberChange.class,
                    Members.MemberChange.class,
                    MemberCodec::encode,
                    MemberCodec::decode);
        }
        if (type == Query.ListSnapshots.class) {
            return of(
                    Query.ListSnapshots.class,
                    Requests.ListSnapshots.class,
                    SnapshotCodec::encode,
                    SnapshotCodec::decode);
        }
        if (type == Answer.MirrorsOn.class) {
            return of(
                    Answer.MirrorsOn.class,
                    Requests.MirrorsOn.class,
                    SnapshotCodec::encode,
                    SnapshotCodec::decode);
        }
        if (type == ServerLoad.MirrorSize.class) {
            return of(
                    ServerLoad.MirrorSize.class,
                    Requests.MirrorSize.class,
                    ReportCodec::encode,
                    ReportCodec::decode);
        }
        if (type == ServerReport.VolumeUse.class) {
            return of(
                    ServerReport.VolumeUse.class,
                    Requests.VolumeUse.class,
                    ReportCodec::encode,
                    ReportCodec::decode);
        }
        if (type == MirrorCheck.class) {
            return of(
                    MirrorCheck.class,
                    Requests.MirrorCheck.class,
                    ReportCodec::encode,
                    ReportCodec::decode);
        }
        if (type == Problem.class) {
            return of(
                    Problem.class,
                    ProblemMessages.Problem.class,
                    ReportCodec::encode,
                    ReportCodec::decode);
        }
        return Optional.empty();
    }

    private static Optional<Conversion> numberedConstant(Class<?> type) {
        if (type == ErrorCode.class) {
            return of(ErrorCode.class, Integer.class, ErrorCode::number, ErrorCode::ofNumber);
        }
        if (type == VolumeState.class) {
            return indexed(
                    VolumeState.class,
                    "state of a volume",
                    1,
                    List.of(VolumeState.HEALTHY, VolumeState.DEGRADED, VolumeState.UNAVAILABLE));
        }
        if (type == MirrorMove.Reason.class) {
            // A reason that only a later version knows is treated as an operator's request.
            List<MirrorMove.Reason> known = List.of(MirrorMove.Reason.values());
            return of(
                    MirrorMove.Reason.class,
                    Integer.class,
                    known::indexOf,
                    number ->
                            number >= 0 && number < known.size()
                                    ? known.get(number)
                                    : MirrorMove.Reason.OPERATOR);
        }
        if (type == Role.class) {
            return indexed(
                    Role.class,
                    "role",
                    0,
                    List.of(Role.VIEWER, Role.VOLUMES, Role.ADMIN, Role.REPLICATION));
        }
        if (type == OperationRow.State.class) {
            return indexed(
                    OperationRow.State.class,
                    "state of an operation",
                    0,
                    List.of(
                            OperationRow.State.RUNNING,
                            OperationRow.State.SUCCEEDED,
                            OperationRow.State.FAILED));
        }
        if (type == RequestResult.Kind.class) {
            return indexed(
                    RequestResult.Kind.class,
                    "result",
                    0,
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

    /** The constants have consecutive numbers, from {@code first} on. */
    private static <E> Optional<Conversion> indexed(
            Class<E> type, String what, int first, List<E> constants) {
        return of(
                type,
                Integer.class,
                constant -> first + constants.indexOf(constant),
                number -> Parsing.constant(constants, number - first, what));
    }
}
