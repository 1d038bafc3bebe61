package io.ashlar.ops.process;

import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.ops.replication.ReplicationGroups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;

/** A cluster with an API instance, which replicates the group "shop" with the remote "other". */
final class Site implements AutoCloseable {

    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final LocalCluster cluster;
    private Program api;

    Site(LocalCluster cluster) {
        this.cluster = cluster;
        this.api = cluster.startApi();
    }

    LocalCluster cluster() {
        return cluster;
    }

    Program api() {
        return api;
    }

    String run(String line) {
        return cluster.ashlar(line.split(" ", -1));
    }

    /** Adds the remote, without trusting its certificate yet. */
    void pullFrom(Site other, Path token) throws IOException {
        String created = other.run("token create other --role replication --remote other --json");
        Files.writeString(token, LocalCluster.json(created).get("secret").asString());
        run(
                "remote add other --keep 2 --url https://%s --token-file %s"
                        .formatted(other.cluster.api(), token));
    }

    void trust(Site other) {
        run("remote set other --ca-file " + other.cluster.memberDirectory().resolve("ca.pem"));
    }

    ReplicationRow await(String what, Predicate<ReplicationRow> wanted) {
        ReplicationGroups groups = new ReplicationGroups(cluster.metadata());
        return Await.until(
                        what,
                        LIMIT,
                        () -> groups.find("shop").map(ReplicationGroups.Found::row),
                        row -> row.filter(wanted).isPresent())
                .orElseThrow();
    }

    void stop() {
        api.close();
        cluster.stop();
    }

    void startAgain() {
        api = cluster.startApi();
        cluster.startStopped();
    }

    @Override
    public void close() {
        try (cluster) {
            api.close();
        }
    }
}
