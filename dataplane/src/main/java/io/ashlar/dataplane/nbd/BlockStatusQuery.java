package io.ashlar.dataplane.nbd;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.nbd.protocol.ContextRequest;
import io.ashlar.dataplane.nbd.protocol.ContextStatus;
import io.ashlar.dataplane.nbd.protocol.RequestHeader;
import io.ashlar.dataplane.nbd.protocol.Session;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Reply;
import java.util.ArrayList;
import java.util.List;

/** Executes a BLOCK_STATUS request by querying the volume for each metadata context in turn. */
final class BlockStatusQuery implements Reply<List<Allocation>> {

    private final AttachedVolume volume;
    private final RequestHeader request;
    private final Session session;
    private final List<Integer> ids;
    private final Reply<List<ContextStatus>> reply;
    private final List<ContextStatus> found = new ArrayList<>();

    BlockStatusQuery(
            AttachedVolume volume,
            RequestHeader request,
            Session session,
            List<Integer> ids,
            Reply<List<ContextStatus>> reply) {
        this.volume = volume;
        this.request = request;
        this.session = session;
        this.ids = ids;
        this.reply = reply;
    }

    private String context() {
        return session.context(ids.get(found.size()));
    }

    /** Queries the next context. */
    void ask() {
        if (context().equals(ContextRequest.ALLOCATION)) {
            volume.allocation(request.offset(), request.length(), this);
        } else {
            String since = context().substring(ContextRequest.SINCE.length());
            volume.changes(since, request.offset(), request.length(), this);
        }
    }

    @Override
    public void done(List<Allocation> runs) {
        found.add(new ContextStatus(ids.get(found.size()), context(), runs));
        if (found.size() < ids.size()) {
            ask();
        } else {
            reply.done(found);
        }
    }

    @Override
    public void failed(ErrorCode code, String message) {
        reply.failed(code, message);
    }
}
