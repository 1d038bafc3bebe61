package io.ashlar.dataplane.lease;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.forward.Route;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.model.CoordinatorChoice;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

/**
 * Finds another server for a volume that this server may not coordinate, because it lacks the
 * volume's key or is in maintenance mode. It tries the lease holder first, and then each server
 * that has a mirror of the volume, one at a time and without retries. Runs on the shard's loop.
 */
final class KeySearch {

    private final LeaseContext context;
    private final VolumeHost host;
    private final Queue<ServerId> others = new ArrayDeque<>();
    private final Reply<Route> reply;
    private ErrorCode code = ErrorCode.LOCKED;
    private String message;

    /** Prepares a search. {@code message} is the error to report if no server has the key. */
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
                    CoordinatorChoice.of(view).order(view.servers().values(), _ -> false).stream()
                            .map(ServerRow::id)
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
