package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.Map;
import java.util.Optional;

/** Checks which servers can serve an encrypted volume: those that have its master key. */
public final class KeyHolders {

    private KeyHolders() {}

    /**
     * Whether the server can coordinate the volume. A deleted volume needs no key, because it has
     * no clients and its blocks are copied without decryption.
     */
    public static boolean canServe(
            Map<ServerId, ServerReport> reports, VolumeRow volume, ServerId server) {
        return needed(volume)
                .map(reports.getOrDefault(server, ServerReport.NONE)::has)
                .orElse(true);
    }

    /** Returns the master key that a volume's coordinator needs, if it needs one. */
    public static Optional<MasterId> needed(VolumeRow volume) {
        return volume.policy().key().filter(_ -> !volume.deleted()).map(WrappedKey::master);
    }

    /** Refuses a server that lacks the master key as the volume's coordinator. */
    public static void check(
            Map<ServerId, ServerReport> reports, VolumeRow volume, ServerId server) {
        if (!canServe(reports, volume, server)) {
            throw new Refusal(
                    ErrorCode.LOCKED,
                    "volume '%s' is encrypted, and server '%s' does not have master key '%s'"
                            .formatted(
                                    volume.name(),
                                    server,
                                    volume.policy().key().orElseThrow().master().name()));
        }
    }

    /**
     * Refuses to wrap a volume key with another master key if a live server has the current master
     * key but not the new one.
     */
    public static void checkRewrap(
            TablesView tables,
            Map<ServerId, ServerReport> reports,
            WrappedKey now,
            WrappedKey next) {
        checkAnyServerHas(tables, reports, next);
        for (ServerRow row : tables.servers().rows()) {
            ServerReport report = reports.getOrDefault(row.id(), ServerReport.NONE);
            if (row.alive() && report.opens(now) && !report.opens(next)) {
                throw new Refusal(
                        ErrorCode.LOCKED,
                        "server '%s' has master key '%s' and not '%s': add both to its key file, reload the server, and try again in a moment"
                                .formatted(row.id(), now.master().name(), next.master().name()));
            }
        }
    }

    /** Refuses a key that no live server can unwrap. */
    public static void checkAnyServerHas(
            TablesView tables, Map<ServerId, ServerReport> reports, WrappedKey key) {
        boolean some =
                Views.liveServers(tables).stream()
                        .anyMatch(id -> reports.getOrDefault(id, ServerReport.NONE).opens(key));
        if (!some) {
            throw new Refusal(
                    ErrorCode.LOCKED,
                    "no server has master key '%s' (%s): start the servers with --master-key FILE, or add the key to their file and reload them, then try again in a moment"
                            .formatted(key.master().name(), key.master().print()));
        }
    }
}
