package io.ashlar.metadata.codec;

import io.ashlar.common.api.Internal;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.OperationAttempt;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.metadata.model.StoredOperation;
import io.ashlar.metadata.proto.Requests;
import io.ashlar.metadata.proto.Rows;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes the rows, commands, events and answers of long operations. */
@Internal
public final class OperationCodec {

    /** A state's number in the encoding is its index. */
    private static final List<OperationRow.State> STATES =
            List.of(
                    OperationRow.State.RUNNING,
                    OperationRow.State.SUCCEEDED,
                    OperationRow.State.FAILED);

    private OperationCodec() {}

    /** Converts to protobuf. */
    public static Rows.StoredOperation encode(StoredOperation stored) {
        return Rows.StoredOperation.newBuilder()
                .setRow(encode(stored.row()))
                .setStarter(IdCodec.uuid(stored.starter()))
                .setVolumeId(stored.volumeId())
                .build();
    }

    /** Converts from protobuf. */
    public static StoredOperation decode(Rows.StoredOperation p) {
        return new StoredOperation(
                decode(p.getRow()), IdCodec.uuid(p.getStarter()), p.getVolumeId());
    }

    private static Rows.OperationRow encode(OperationRow row) {
        return Rows.OperationRow.newBuilder()
                .setId(IdCodec.uuid(row.id()))
                .setToken(row.token())
                .setFingerprint(row.fingerprint())
                .setKind(row.kind())
                .setVolume(row.volume())
                .setAttempt(row.attempt())
                .setState(STATES.indexOf(row.state()))
                .setProgress(row.progress())
                .setResult(row.result())
                .setError(number(row.error()))
                .setCreatedAtMillis(row.createdAtMillis())
                .setUpdatedAtMillis(row.updatedAtMillis())
                .build();
    }

    private static OperationRow decode(Rows.OperationRow p) {
        return new OperationRow(
                IdCodec.uuid(p.getId()),
                p.getToken(),
                p.getFingerprint(),
                p.getKind(),
                p.getVolume(),
                p.getAttempt(),
                state(p.getState()),
                p.getProgress(),
                p.getResult(),
                error(p.getError()),
                p.getCreatedAtMillis(),
                p.getUpdatedAtMillis());
    }

    private static OperationRow.State state(int number) {
        return Parsing.constant(STATES, number, "state of an operation");
    }

    private static int number(Optional<ErrorCode> error) {
        return error.map(ErrorCode::number).orElse(0);
    }

    private static Optional<ErrorCode> error(int number) {
        return number == 0 ? Optional.empty() : Optional.of(ErrorCode.ofNumber(number));
    }

    static Rows.OperationAttempt encode(OperationAttempt attempt) {
        return Rows.OperationAttempt.newBuilder()
                .setOperation(IdCodec.uuid(attempt.operation()))
                .setAttempt(attempt.attempt())
                .build();
    }

    static OperationAttempt decode(Rows.OperationAttempt p) {
        return new OperationAttempt(IdCodec.uuid(p.getOperation()), p.getAttempt());
    }

    static Requests.StartOperation encode(Command.StartOperation c) {
        return Requests.StartOperation.newBuilder()
                .setId(IdCodec.uuid(c.id()))
                .setFingerprint(c.fingerprint())
                .setKind(c.kind())
                .setVolume(c.volume())
                .setStarter(IdCodec.uuid(c.starter()))
                .setCreatesVolume(c.createsVolume())
                .build();
    }

    static Command decode(Requests.StartOperation p) {
        return new Command.StartOperation(
                IdCodec.uuid(p.getId()),
                p.getFingerprint(),
                p.getKind(),
                p.getVolume(),
                IdCodec.uuid(p.getStarter()),
                p.getCreatesVolume());
    }

    static Rows.OperationUpdate encode(Command.UpdateOperation c) {
        return encode(
                new Event.OperationUpdated(
                        c.attempt(), c.state(), c.progress(), c.result(), c.error(), 0));
    }

    static Command command(Rows.OperationUpdate p) {
        Event.OperationUpdated e = event(p);
        return new Command.UpdateOperation(
                e.attempt(), e.state(), e.progress(), e.result(), e.error());
    }

    static Rows.OperationUpdate encode(Event.OperationUpdated e) {
        return Rows.OperationUpdate.newBuilder()
                .setAttempt(encode(e.attempt()))
                .setState(STATES.indexOf(e.state()))
                .setProgress(e.progress())
                .setResult(e.result())
                .setError(number(e.error()))
                .setAtMillis(e.atMillis())
                .build();
    }

    static Event.OperationUpdated event(Rows.OperationUpdate p) {
        return new Event.OperationUpdated(
                decode(p.getAttempt()),
                state(p.getState()),
                p.getProgress(),
                p.getResult(),
                error(p.getError()),
                p.getAtMillis());
    }

    static Requests.ListOperations encode(Query.ListOperations q) {
        Requests.ListOperations.Builder p =
                Requests.ListOperations.newBuilder().setToken(q.token());
        q.id().ifPresent(id -> p.setId(IdCodec.uuid(id)));
        return p.build();
    }

    static Query decode(Requests.ListOperations p) {
        return new Query.ListOperations(
                p.hasId() ? Optional.of(IdCodec.uuid(p.getId())) : Optional.empty(), p.getToken());
    }

    static Requests.Operations encode(Answer.Operations a) {
        return Requests.Operations.newBuilder()
                .addAllOperations(a.operations().stream().map(OperationCodec::encode).toList())
                .setStarted(a.started())
                .setNowMillis(a.nowMillis())
                .build();
    }

    static Answer decode(Requests.Operations p) {
        return new Answer.Operations(
                p.getOperationsList().stream().map(OperationCodec::decode).toList(),
                p.getStarted(),
                p.getNowMillis());
    }
}
