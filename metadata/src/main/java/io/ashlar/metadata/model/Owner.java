package io.ashlar.metadata.model;

import io.ashlar.common.id.Opener;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/**
 * The holder of a publication that it has taken itself (protocol.md, "Owners").
 *
 * @param sinceMillis when it took the volume, by the leader's clock, in ms since 1970
 */
public record Owner(Opener opener, long sinceMillis) {
    /** Returns the node name of its publication. */
    public String node() {
        return "owner:" + opener.host() + ":" + opener.device();
    }

    public String description() {
        return "%s on machine '%s', since %sZ"
                .formatted(
                        opener.device(),
                        opener.host(),
                        LocalDateTime.ofEpochSecond(sinceMillis / 1000, 0, ZoneOffset.UTC));
    }
}
