package io.ashlar.ops.process;

import io.ashlar.dataplane.server.ServerConfig;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.ops.attach.BulkConnection;
import io.ashlar.ops.attach.NbdConnector;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Every operation on a volume, in an order in which each prepares the next. {@link GrowthTest}
 * compares the list with the command tree.
 */
final class GrowthSteps {

    /** A step that runs a command is named by its command line. */
    record Step(String name, Consumer<GrowthCase> action) {

        Step then(Consumer<GrowthCase> next) {
            return new Step(name, action.andThen(next));
        }

        Step verifying(String volume) {
            return then(on -> on.verify(on.main(), volume));
        }
    }

    private GrowthSteps() {}

    static List<Step> all() {
        return Stream.of(
                        filling(),
                        settings(),
                        reports(),
                        snapshots(),
                        rewrites(),
                        backups(),
                        replication(),
                        mirrors(),
                        ending())
                .flatMap(List::stream)
                .toList();
    }

    private static Step command(String line) {
        return new Step(line, on -> on.main().run(line.replace("SIZE", Long.toString(on.size()))));
    }

    /** Without a client, the volume soon has no coordinator. */
    private static Step withClient(String line) {
        return new Step(
                line,
                on -> {
                    try (BulkConnection _ =
                            BulkConnection.attach(NbdConnector.PLAIN, on.main().nbd(), "db")) {
                        on.main().run(line);
                    }
                });
    }

    private static Step atSecondSite(String line) {
        return new Step(line, on -> on.second().run(line));
    }

    private static Step interrupted(String line) {
        return new Step("(interrupted) " + line, on -> on.main().runInterrupted(line));
    }

    private static Step delete(String volume) {
        return command("volume delete " + volume + " --snapshots --force --purge --yes");
    }

    private static List<Step> filling() {
        return List.of(
                new Step("(add the schedules)", GrowthCase::addSchedules),
                command("volume create grown --size 16GiB --mirrors 1"),
                command("volume grow grown --size SIZE"),
                command("volume rename grown renamed"),
                delete("renamed"),
                command("volume create db --size SIZE --mirrors 1"),
                new Step("(discard everything)", GrowthCase::discard),
                new Step("(write)", GrowthCase::write).verifying("db"),
                new Step("(block status)", GrowthCase::listAllocation),
                new Step("(take the snapshots)", GrowthCase::takeSnapshots));
    }

    private static List<Step> settings() {
        return List.of(
                command("volume reconnect db"),
                command("volume label db tier=gold"),
                command("volume protect db"),
                command("volume unprotect db"),
                command("volume set db --compression zstd").then(GrowthCase::awaitCompression),
                command("volume publish db --node node"),
                command("volume unpublish db"));
    }

    private static List<Step> reports() {
        return Stream.of(
                        "volume list",
                        "volume show db",
                        "volume etag db",
                        "snapshot list db",
                        "snapshot schedules",
                        "backup schedules",
                        "hold list db",
                        "rewrite list",
                        "source list",
                        "server list",
                        "status",
                        "explain db",
                        "events",
                        "df",
                        "balance",
                        "metadata export --out DIR/tables")
                .map(GrowthSteps::command)
                .toList();
    }

    private static List<Step> snapshots() {
        return List.of(
                command("snapshot create db@new"),
                command("snapshot label db@new tier=gold"),
                command("snapshot mark db@new"),
                command("snapshot diff db@s0 db@new"),
                command("snapshot schedule db --every 52w --keep 1"),
                command("snapshot unschedule db --snapshots --yes"),
                command("volume clone db copy").verifying("copy"),
                delete("copy"),
                command("snapshot clone db@new clone").verifying("clone"),
                command("volume flatten clone").verifying("clone"),
                delete("clone"));
    }

    private static List<Step> rewrites() {
        return List.of(
                command("volume export db DIR/image"),
                new Step("volume import live ADDRESS --live", GrowthCase::importLive)
                        .verifying("live"),
                delete("live"),
                new Step("(discard everything after a snapshot)", GrowthCase::discard),
                command("volume import db DIR/image --force").verifying("db"),
                command("snapshot revert db@new --yes --force"),
                interrupted("snapshot revert db@s0 --yes --force"),
                command("rewrite undo db --force"),
                interrupted("snapshot revert db@s100 --yes --force"),
                command("rewrite finish db --force").verifying("db"));
    }

    private static List<Step> backups() {
        return List.of(
                command("backup create db@s0"),
                command("backup create db@s100"),
                command("backup create db@new --full"),
                command("backup list db"),
                command("backup verify db"),
                command("backup repair db"),
                command("backup restore db@new --to restored").verifying("restored"),
                delete("restored"),
                command("backup restore db@new --to instant --instant").verifying("instant"),
                command("source wait instant"),
                delete("instant"),
                command("backup restore db@new --to-file DIR/restored"),
                command("backup restore db@new --overwrite --force").verifying("db"),
                command("backup delete db@s0 --yes"),
                command("backup prune db --keep 1"),
                command("backup schedule db --every 52w"),
                command("backup run db"),
                command("backup drill db"),
                command("backup unschedule db"));
    }

    private static List<Step> replication() {
        return List.of(
                command("replication create shop db --remote other --every 1h --wait"),
                command("replication list"),
                command("replication show shop"),
                atSecondSite("replication set shop --keep 2"),
                atSecondSite("replication test shop").then(on -> on.verify(on.second(), "db-test")),
                atSecondSite("volume delete db-test --force --purge --yes"),
                command("replication demote shop"),
                atSecondSite("replication promote shop"),
                command("replication promote shop --force --accept-loss")
                        .then(on -> on.second().awaitProblem(ProblemKind.SPLIT_BRAIN)),
                atSecondSite("replication rejoin shop --wait"),
                atSecondSite("replication delete shop --volumes"),
                command("replication delete shop"));
    }

    /** Earlier steps have one server, so that their counts do not depend on placement. */
    private static List<Step> mirrors() {
        return List.of(
                new Step(
                        "(add a server)",
                        on -> on.main().startServer("s2", ServerConfig.Scrub.DEFAULT)),
                command("server drain s1 --wait").then(on -> on.main().awaitEmptied("s1")),
                command("server undrain s1"),
                command("mirror move db --from s2 --to s1 --wait"),
                command("volume set db --mirrors 2 --wait"),
                withClient("volume handover db --to s2").verifying("db"));
    }

    private static List<Step> ending() {
        return List.of(
                new Step("(stop the servers)", on -> on.main().stopServers()),
                command("device inspect DIR/s1-device"),
                command("device verify DIR/s1-device"),
                command("device describe DIR/s1-device --dir DIR/s1 --out DIR/description"),
                command("metadata check DIR/description"),
                command("device export DIR/s1-device --volume db --to DIR/exported"),
                new Step("(start the servers, and scrub)", GrowthCase::startAndScrub)
                        .verifying("db"),
                command("snapshot delete db@s0 --yes"),
                command("settings --undelete-period 1d"),
                command("volume delete db --snapshots --force --yes"),
                command("volume undelete db --as back").verifying("back"),
                command("volume delete back --snapshots --force --yes"),
                command("volume purge back --yes"));
    }
}
