package io.ashlar.dataplane.volume;

import io.ashlar.dataplane.source.SourceConnection;
import io.netty.channel.EventLoop;

/** The coordinator of a volume that reads from an external source. */
public interface SourceUser {

    /** Returns the volume's event loop. */
    EventLoop loop();

    /** Takes a connection in place of any earlier one. Call it on the volume's loop. */
    void connected(SourceConnection connection);
}
