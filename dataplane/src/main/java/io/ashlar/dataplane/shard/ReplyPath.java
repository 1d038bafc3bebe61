package io.ashlar.dataplane.shard;

import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.net.PeerLink;

/** The route of a mirror's replies: the link on which the request arrived, or a local shard. */
sealed interface ReplyPath {

    void send(FromMirror message);

    /** Delivers replies to a shard of this server. */
    record Here(Shard shard) implements ReplyPath {

        @Override
        public void send(FromMirror message) {
            shard.loop().execute(() -> shard.received(message));
        }
    }

    /** Sends replies over a link. */
    record Over(PeerLink<FromPeer> link) implements ReplyPath {

        @Override
        public void send(FromMirror message) {
            link.post(message);
        }
    }
}
