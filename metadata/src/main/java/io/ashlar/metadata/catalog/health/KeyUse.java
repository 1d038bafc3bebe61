package io.ashlar.metadata.catalog.health;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.catalog.rules.EncryptionRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The master keys that volumes need, with the number of those volumes. */
record KeyUse(Map<MasterId, Long> volumes) {

    static KeyUse of(TablesView tables) {
        Map<MasterId, Long> volumes = new LinkedHashMap<>();
        tables.table(Schema.KEY_USE)
                .scan((master, count) -> volumes.put(MasterId.parse(master), count));
        return new KeyUse(volumes);
    }

    /**
     * Describes each server that lacks a key and stores mirrors, or has other keys. A server with
     * neither was not meant to serve encrypted volumes.
     */
    List<Problem> problems(Health health) {
        List<Problem> problems = new ArrayList<>();
        new TreeMap<>(health.leader.reports())
                .forEach((server, report) -> {
                    volumes.forEach((master, count) -> {
                        if (!report.has(master)
                                && (!report.masterKeys().isEmpty()
                                        || storesMirrors(health.tables, server))) {
                            problems.add(describe(health.tables, server, master, count));
                        }
                    });
                });
        return problems;
    }

    private static boolean storesMirrors(TablesView tables, ServerId server) {
        return Views.devicesOf(tables, server)
                .anyMatch(device -> Views.holdsMirrors(tables, device.id()));
    }

    private static Problem describe(
            TablesView tables, ServerId server, MasterId master, long volumes) {
        return ProblemKind.KEY_MISSING.of(
                server.name(),
                "server '%s' lacks master key '%s' (%s), so it cannot take over %s: %s"
                        .formatted(
                                server,
                                master.name(),
                                master.print(),
                                volumes == 1
                                        ? "1 encrypted volume"
                                        : volumes + " encrypted volumes",
                                remedy(tables, master)));
    }

    private static String remedy(TablesView tables, MasterId master) {
        if (EncryptionRule.row(tables).find(master).isPresent()) {
            return "copy the cluster's sealing.key to its TLS directory, or if that is lost, run ashlar encryption import KIT";
        }
        return master.isGenerated()
                ? "run ashlar encryption import KIT with the recovery kit"
                : "add the key to its --master-key file, and reload the server";
    }
}
