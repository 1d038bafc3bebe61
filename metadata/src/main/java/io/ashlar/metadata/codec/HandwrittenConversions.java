package io.ashlar.metadata.codec;

import static java.util.Map.entry;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.value.Records;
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
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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

    /**
     * For each type, the class whose static methods {@code encode} and {@code decode} convert it.
     */
    private static final Map<Class<?>, Class<?>> CODECS =
            Map.ofEntries(
                    entry(UUID.class, RowCodec.class),
                    entry(Publications.Publication.class, RowCodec.class),
                    entry(SnapshotRow.class, RowCodec.class),
                    entry(VolumeRow.class, VolumeCodec.class),
                    entry(VolumePolicy.class, VolumeCodec.class),
                    entry(ExtentRow.class, ExtentCodec.class),
                    entry(LocationRow.class, ExtentCodec.class),
                    entry(ExtentCut.class, ExtentCodec.class),
                    entry(ScheduleRow.class, ScheduleCodec.class),
                    entry(JobRow.class, ScheduleCodec.class),
                    entry(MemberSchedule.class, ScheduleCodec.class),
                    entry(TableRow.class, TableRowCodec.class),
                    entry(Command.class, CommandCodec.class),
                    entry(Event.class, EventCodec.class),
                    entry(Command.MemberChange.class, MemberCodec.class),
                    entry(Query.ListSnapshots.class, SnapshotCodec.class),
                    entry(Answer.MirrorsOn.class, SnapshotCodec.class),
                    entry(ServerLoad.MirrorSize.class, ReportCodec.class),
                    entry(ServerReport.VolumeUse.class, ReportCodec.class),
                    entry(MirrorCheck.class, ReportCodec.class),
                    entry(Problem.class, ReportCodec.class));

    private HandwrittenConversions() {}

    static Optional<Conversion> of(Class<?> type) {
        if (type == Duration.class) {
            return of(
                    Duration.class, Long.class, TimeUnit.MILLISECONDS::convert, Duration::ofMillis);
        }
        if (type == MasterId.class) {
            return of(MasterId.class, String.class, MasterId::toString, MasterId::parse);
        }
        return type.isEnum()
                ? numberedConstant(type)
                : Optional.ofNullable(CODECS.get(type)).map(codec -> link(type, codec));
    }

    private static <V, P> Optional<Conversion> of(
            Class<V> type, Class<P> wire, Function<V, P> encode, Function<P, V> decode) {
        return Optional.of(Conversion.of(type, wire, encode, decode));
    }

    private static Conversion link(Class<?> type, Class<?> codec) {
        try {
            Method encode = codec.getDeclaredMethod("encode", type);
            Method decode = codec.getDeclaredMethod("decode", encode.getReturnType());
            return new Conversion(
                    encode.getReturnType(),
                    value -> Reflection.call(encode, null, value),
                    p -> Reflection.call(decode, null, p));
        } catch (NoSuchMethodException e) {
            throw Records.unchecked(e);
        }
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
                    List.of(
                            Role.VIEWER,
                            Role.VOLUMES,
                            Role.ADMIN,
                            Role.REPLICATION,
                            Role.OPERATOR));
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
