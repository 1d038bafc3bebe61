package io.ashlar.metadata.codec;

import io.ashlar.common.api.Internal;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Receipt;
import io.ashlar.metadata.model.RequestKey;
import io.ashlar.metadata.model.RequestResult;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.proto.Events;
import io.ashlar.metadata.proto.Requests;
import io.ashlar.metadata.proto.Rows;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes API tokens, the requests that are made with them, and their receipts. */
@Internal
public final class TokenCodec {

    // A constant's number in the encoding is its index in these lists.
    private static final List<Role> ROLES = List.of(Role.VIEWER, Role.VOLUMES, Role.ADMIN);
    private static final List<RequestResult.Kind> RESULTS =
            List.of(
                    RequestResult.Kind.DONE,
                    RequestResult.Kind.VOLUME,
                    RequestResult.Kind.RETAINED_VOLUME,
                    RequestResult.Kind.SNAPSHOTS,
                    RequestResult.Kind.SCHEDULE,
                    RequestResult.Kind.JOB);

    private TokenCodec() {}

    /** Converts to protobuf. */
    public static Rows.TokenRow encode(TokenRow row) {
        return Rows.TokenRow.newBuilder()
                .setId(row.id())
                .setName(row.name())
                .setHash(row.hash())
                .setRole(number(row.role()))
                .setPrefix(row.prefix())
                .setQuota(encode(row.quota()))
                .setCreatedAtMillis(row.createdAtMillis())
                .setExpiresAtMillis(row.expiresAtMillis())
                .build();
    }

    /** Converts from protobuf. */
    public static TokenRow decode(Rows.TokenRow p) {
        return new TokenRow(
                p.getId(),
                p.getName(),
                p.getHash(),
                role(p.getRole()),
                p.getPrefix(),
                decode(p.getQuota()),
                p.getCreatedAtMillis(),
                p.getExpiresAtMillis());
    }

    private static int number(Role role) {
        return ROLES.indexOf(role);
    }

    private static Role role(int number) {
        return Parsing.constant(ROLES, number, "role");
    }

    /** Converts to protobuf. */
    public static Rows.Quota encode(Quota quota) {
        return Rows.Quota.newBuilder().setBytes(quota.bytes()).setVolumes(quota.volumes()).build();
    }

    /** Converts from protobuf. */
    public static Quota decode(Rows.Quota p) {
        return new Quota(p.getBytes(), p.getVolumes());
    }

    /** Converts to protobuf. */
    public static Rows.Receipt encode(Receipt row) {
        return Rows.Receipt.newBuilder()
                .setFingerprint(row.fingerprint())
                .setAtMillis(row.atMillis())
                .setResult(encode(row.result()))
                .build();
    }

    /** Converts from protobuf. */
    public static Receipt decode(Rows.Receipt p) {
        return new Receipt(p.getFingerprint(), p.getAtMillis(), decode(p.getResult()));
    }

    static Rows.RequestResult encode(RequestResult result) {
        return Rows.RequestResult.newBuilder()
                .setKind(RESULTS.indexOf(result.kind()))
                .addAllIds(result.ids())
                .build();
    }

    static RequestResult decode(Rows.RequestResult p) {
        return new RequestResult(Parsing.constant(RESULTS, p.getKind(), "result"), p.getIdsList());
    }

    private static Rows.RequestKey encode(RequestKey key) {
        return Rows.RequestKey.newBuilder()
                .setId(IdCodec.uuid(key.id()))
                .setFingerprint(key.fingerprint())
                .build();
    }

    private static RequestKey decode(Rows.RequestKey p) {
        return new RequestKey(IdCodec.uuid(p.getId()), p.getFingerprint());
    }

    static Requests.CreateToken encode(Command.CreateToken c) {
        return Requests.CreateToken.newBuilder()
                .setName(c.name())
                .setHash(c.hash())
                .setRole(number(c.role()))
                .setPrefix(c.prefix())
                .setQuota(encode(c.quota()))
                .setLifetimeMillis(c.lifetime().toMillis())
                .build();
    }

    static Command decode(Requests.CreateToken p) {
        return new Command.CreateToken(
                p.getName(),
                p.getHash(),
                role(p.getRole()),
                p.getPrefix(),
                decode(p.getQuota()),
                Duration.ofMillis(p.getLifetimeMillis()));
    }

    static Requests.OnBehalf encode(Command.OnBehalf c, Requests.Command inner) {
        Requests.OnBehalf.Builder p =
                Requests.OnBehalf.newBuilder().setToken(c.token()).setCommand(inner);
        c.key().ifPresent(key -> p.setKey(encode(key)));
        c.attempt().ifPresent(attempt -> p.setAttempt(OperationCodec.encode(attempt)));
        return p.build();
    }

    static Command decode(Requests.OnBehalf p, Command inner) {
        return new Command.OnBehalf(
                p.getToken(),
                p.hasKey() ? Optional.of(decode(p.getKey())) : Optional.empty(),
                p.hasAttempt()
                        ? Optional.of(OperationCodec.decode(p.getAttempt()))
                        : Optional.empty(),
                inner);
    }

    static Events.Delegated encode(Event.Delegated e, Events.Event change) {
        Events.Delegated.Builder p =
                Events.Delegated.newBuilder()
                        .setToken(e.token())
                        .setAtMillis(e.atMillis())
                        .addAllVolumes(e.volumes().stream().map(VolumeId::value).toList())
                        .setVolume(e.volume())
                        .setText(e.text())
                        .setChange(change);
        e.key().ifPresent(key -> p.setKey(encode(key)));
        e.attempt().ifPresent(attempt -> p.setAttempt(OperationCodec.encode(attempt)));
        return p.build();
    }

    static Event decode(Events.Delegated p, Event change) {
        return new Event.Delegated(
                p.getToken(),
                p.hasKey() ? Optional.of(decode(p.getKey())) : Optional.empty(),
                p.hasAttempt()
                        ? Optional.of(OperationCodec.decode(p.getAttempt()))
                        : Optional.empty(),
                p.getAtMillis(),
                p.getVolumesList().stream().map(VolumeId::new).toList(),
                p.getVolume(),
                p.getText(),
                change);
    }

    static Requests.Tokens encode(Answer.Tokens a) {
        return Requests.Tokens.newBuilder()
                .addAllTokens(a.tokens().stream().map(TokenCodec::encode).toList())
                .addAllUsage(a.usage().stream().map(TokenCodec::encode).toList())
                .setNowMillis(a.nowMillis())
                .build();
    }

    static Answer decode(Requests.Tokens p) {
        return new Answer.Tokens(
                p.getTokensList().stream().map(TokenCodec::decode).toList(),
                p.getUsageList().stream().map(TokenCodec::decode).toList(),
                p.getNowMillis());
    }
}
