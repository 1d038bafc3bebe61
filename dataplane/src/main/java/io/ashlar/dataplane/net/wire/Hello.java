package io.ashlar.dataplane.net.wire;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.ClusterVersion;

/**
 * The first message that each side of a link sends (wire.md, "Hello").
 *
 * @param from the sender
 * @param to the intended recipient
 * @param minVersion the lowest wire version that the sender supports; in a {@code WELCOME}, the
 *     negotiated version
 * @param maxVersion the highest wire version that the sender supports; in a {@code WELCOME}, the
 *     negotiated version
 * @param role the purpose of the link
 * @param shard the shard of the connecting side
 */
public record Hello(
        Identity from, ServerId to, int minVersion, int maxVersion, int role, int shard) {

    /** The version of the hello frames themselves, which never changes. */
    public static final int FRAME_VERSION = 1;

    /** The longest body that is accepted during the hello exchange. */
    public static final int MAX_BYTES = 8192;

    /** The role of a link between storage servers. */
    public static final int ROLE_PEER = 1;

    private static final int MAX_NAME_BYTES = 255;

    /** Returns this server's hello. */
    public static Hello of(Identity self, ServerId to, int shard) {
        return new Hello(self, to, WireCodec.VERSION, WireCodec.VERSION, ROLE_PEER, shard);
    }

    public void encode(FrameType type, FrameWriter out) {
        out.begin(type, 0, 0, 0, 0);
        LabelCodec.putUuid(out, from.cluster().value());
        out.i64(from.nonce()).u8(minVersion).u8(maxVersion).u8(role).u8(0).u16(shard).zeros(2);
        out.text(from.server().name(), MAX_NAME_BYTES).text(to.name(), MAX_NAME_BYTES);
    }

    public static Hello decode(FrameHeader header, BodyReader body) {
        ClusterId cluster = new ClusterId(LabelCodec.takeUuid(body));
        long nonce = body.i64();
        int min = body.u8();
        int max = body.u8();
        int role = body.u8();
        body.zeros(1);
        int shard = body.u16();
        body.zeros(2);
        ServerId server = new ServerId(body.text());
        ServerId to = new ServerId(body.text());
        return new Hello(new Identity(cluster, server, nonce), to, min, max, role, shard);
    }

    /**
     * Validates a received hello, which must include {@link WireCodec#VERSION}.
     *
     * @param self the server that received it
     * @throws StorageException {@code WRONG_CLUSTER}, {@code NOT_FOUND} if it is meant for another
     *     server, {@code WRONG_VERSION} or {@code INVALID}; the message is sent to the other side
     */
    public void check(Identity self) {
        if (!from.cluster().equals(self.cluster())) {
            throw new StorageException(
                    ErrorCode.WRONG_CLUSTER,
                    self.server()
                            + " belongs to cluster "
                            + self.cluster()
                            + ", not to "
                            + from.cluster());
        }
        if (!to.equals(self.server())) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND, "this is server " + self.server() + ", not " + to);
        }
        if (role != ROLE_PEER) {
            throw new StorageException(ErrorCode.INVALID, "unknown role of a link: " + role);
        }
        if (maxVersion < WireCodec.VERSION) {
            throw new StorageException(
                    ErrorCode.WRONG_VERSION,
                    ClusterVersion.tooOld("server '" + from.server() + "'"));
        }
        if (minVersion > WireCodec.VERSION) {
            throw new StorageException(
                    ErrorCode.WRONG_VERSION,
                    "%s speaks version %s, not %s to %s"
                            .formatted(self.server(), WireCodec.VERSION, minVersion, maxVersion));
        }
    }
}
