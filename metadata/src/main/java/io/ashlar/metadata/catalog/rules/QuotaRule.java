package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Table;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.util.Optional;

/**
 * Counts the volumes under the prefixes of tokens, and checks quotas. A volume counts for as long
 * as it has its name, which includes a deleted volume whose snapshots are kept.
 */
public final class QuotaRule {

    private QuotaRule() {}

    /** Returns what the volumes under a token's prefix use. */
    public static Quota usage(TablesView tables, TokenRow token) {
        return token.metered()
                ? tables.table(Schema.PREFIX_USAGE).require(token.prefix())
                : Quota.NONE;
    }

    /** Adds to the usage of every counted prefix of a name. It reads one row for each character. */
    public static void charge(Tables tables, String name, long bytes, long volumes) {
        Table<String, Quota> usage = tables.table(Schema.PREFIX_USAGE);
        for (int length = 0; length <= name.length(); length++) {
            String prefix = name.substring(0, length);
            usage.get(prefix)
                    .ifPresent(used -> usage.put(prefix, used.plus(new Quota(bytes, volumes))));
        }
    }

    /** Starts counting under a prefix, which reads its volumes once. */
    public static void meter(Tables tables, String prefix) {
        if (tables.table(Schema.PREFIX_USAGE).get(prefix).isEmpty()) {
            tables.put(Schema.PREFIX_USAGE, prefix, count(tables, prefix));
        }
    }

    /** Reads the volumes under a prefix. */
    static Quota count(TablesView tables, String prefix) {
        Quota used = Quota.NONE;
        for (VolumeId id : tables.names().rows(prefix, prefix + Character.MAX_VALUE)) {
            used = used.plus(new Quota(tables.volumes().require(id).sizeBytes(), 1));
        }
        return used;
    }

    /** Returns why a change would exceed a token's quota, or empty if it would not. */
    public static Optional<String> excess(TablesView tables, TokenRow token, Event change) {
        Quota more =
                switch (change.unwrapped()) {
                    case Event.VolumeCreated e -> new Quota(e.volume().sizeBytes(), 1);
                    case Event.VolumeGrown e -> new Quota(e.sizeBytes() - e.expectedBytes(), 0);
                    case Event.VolumeUndeleted e ->
                            tables.volumes()
                                    .get(e.volume())
                                    .filter(row -> !Views.hasName(tables, row))
                                    .map(row -> new Quota(row.sizeBytes(), 1))
                                    .orElse(Quota.NONE);
                    default -> Quota.NONE;
                };
        if (more.equals(Quota.NONE)) {
            return Optional.empty();
        }
        Quota limit = token.quota();
        Quota used = usage(tables, token);
        if (more.volumes() > 0 && limit.volumes() > 0 && used.volumes() >= limit.volumes()) {
            return Optional.of(
                    "token '%s' has a quota of %s volumes, and %s exist"
                            .formatted(token.name(), limit.volumes(), used.volumes()));
        }
        if (limit.bytes() > 0 && more.bytes() > limit.bytes() - used.bytes()) {
            return Optional.of(
                    "token '%s' has a quota of %s; %s is provisioned, and this request needs %s more"
                            .formatted(
                                    token.name(),
                                    new ByteSize(limit.bytes()),
                                    new ByteSize(used.bytes()),
                                    new ByteSize(more.bytes())));
        }
        return Optional.empty();
    }
}
