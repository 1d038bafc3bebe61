package io.ashlar.dataplane.lease;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.forward.Route;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

/**
 * Seeks a server that serves an encrypted volume, where this one does not have its key: the holder
 * of the lease, then each that has a mirror and may take it over. One after the other, and once. On
 * the shard's loop.
 */
final class KeySearch {

    private final LeaseContext context;
    private final VolumeHost host;
    private final Queue<ServerId> others = new ArrayDeque<>();
    private final Reply<Route> reply;
    private ErrorCode code = ErrorCode.LOCKED;
    private String message;

    /** {@code message} says what is missing here; it is the answer if it is missing everywhere. */
    KeySearch(LeaseContext context, VolumeHost host, String message, Reply<Route> reply) {
        this.context = context;
        this.host = host;
        this.message = message;
        this.reply = reply;
    }

    void begin() {
        if (context.forwarder().reaches(host.id())) {
            context.forwarder().open(host.id(), reply);
        } else {
            context.control().read(host.id(), context.onLoop(this::found));
        }
    }

    private void found(Optional<Optional<VolumeView>> answer) {
        if (answer.isEmpty()) {
            reply.failed(ErrorCode.UNAVAILABLE, "the metadata group does not answer");
            return;
        }
        Set<ServerId> servers = new LinkedHashSet<>();
        answer.get()
                .ifPresent(view -> {
                    view.volume().lease().holder().map(Holder::server).ifPresent(servers::add);
                    view.locations().values().stream()
                            .map(LocationRow::server)
                            .forEach(servers::add);
                });
        servers.remove(context.local().server());
        others.addAll(servers);
        next();
    }

    private void next() {
        ServerId other = others.poll();
        if (other == null) {
            reply.failed(code, message);
            return;
        }
        context.forwarder()
                .open(host.id(), host.name(), other, Reply.of(reply::done, this::refused));
    }

    private void refused(ErrorCode why, String text) {
        if (why != ErrorCode.LOCKED) {
            code = ErrorCode.UNAVAILABLE; // it may have the key
            message = text;
        }
        next();
    }
}
