package io.ashlar.ops.backup.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.Period;
import io.ashlar.common.config.SystemAuthorities;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.objects.BucketSettings;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.ops.backup.store.BackupKey;
import io.ashlar.ops.backup.store.BackupOwner;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.NamedStores;
import io.ashlar.ops.backup.store.RecoveryKit;
import io.ashlar.ops.backup.store.SampleBackups;
import io.ashlar.ops.backup.store.StoreDefinition;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Tests {@code ashlar store}, and how backup commands find a registered store. */
class StoreCliTest extends CommandRunner {
    private final MemoryCluster cluster = MemoryCluster.withTwoVolumes();
    private final Path directory;
    private final Path store;
    private final Path kit;
    private final String add;

    StoreCliTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        store = Files.createDirectory(directory.resolve("store"));
        kit = directory.resolve("kit");
        add = "store add main " + store + " --save-kit " + kit;
        connectTo(cluster);
    }

    private Path keyFile(String key) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "key", ""), key);
    }

    private void backUp(String key) throws IOException {
        SampleBackups.create(store, Optional.of(BackupKey.read(keyFile(key))), "monday").close();
    }

    @Test
    void commandsFindTheKeyByNameByLocationAndByDefault() throws IOException {
        fails(2, "ashlar store add", "backup list");
        succeeds(add, "The recovery kit is " + kit);
        String key = RecoveryKit.read(kit).key();
        backUp(key);
        for (String options :
                List.of("", " --store main", " --kit " + kit, " --store " + store + "/")) {
            succeeds("backup verify" + options, "monday");
            succeeds("backup schedule data --every 1d" + options);
            assertEquals(
                    new BackupTask(store.toString(), "store:main", BackupTask.Keep.ALL),
                    cluster.job().task());
        }
        assertFalse(succeeds("-o json store show main", "keyId").contains(key));
        fails("there is no store 'mian'", "backup schedule data --every 1d --store mian");
        succeeds(
                "store add second "
                        + Files.createDirectory(directory.resolve("second"))
                        + " --save-kit "
                        + kit
                        + "2");
        fails(2, "The stores are main, second", "backup list");
    }

    private boolean listsTheKit() throws IOException {
        JsonNode status = json("-o json status");
        assertEquals(0, status.get("problems").size(), "scripts wait for an empty list");
        return status.get("reminders").findValuesAsString("kind").contains("kit-unconfirmed");
    }

    @Test
    void eachNewKitIsListedUntilItIsKnownToExistElsewhere() throws IOException {
        succeeds(add, "ashlar store confirm main");
        succeeds("store add --kit " + kit);
        assertTrue(listsTheKit(), "the cluster has written this file itself");
        succeeds("store confirm main");
        succeeds(add);
        assertFalse(listsTheKit());
        succeeds("store set main --save-kit " + kit + "2");
        assertTrue(listsTheKit());
        fails("there is no store 'mian'", "store confirm mian");

        connectTo(MemoryCluster.withTwoVolumes());
        succeeds("store add --kit " + kit);
        assertFalse(listsTheKit());
        connectTo(MemoryCluster.withTwoVolumes());
        succeeds("store add renamed --kit " + kit + " --save-kit " + kit + "3");
        assertTrue(listsTheKit());
    }

    @Test
    void aKeyKeepsItsAgeWhenTheStoreIsChanged() {
        succeeds(add);
        StoreRow added = new NamedStores(ClusterAccess.over(cluster, Optional::empty)).row("main");
        assertTrue(added.keySetMillis() > 0);
        assertEquals(0, added.credentialsSetMillis());

        cluster.pass(Duration.ofSeconds(1));
        succeeds(add);
        succeeds("store confirm main");
        succeeds("store set main --save-kit " + kit);
        assertEquals(
                added, new NamedStores(ClusterAccess.over(cluster, Optional::empty)).row("main"));
    }

    @Test
    void earlierVersionsNeedAPastTimeAndAVersionedBucket() {
        succeeds(add);
        String past = " --as-of 2026-01-31T18:00:00Z";
        fails("keeps no earlier versions", "backup list" + past);
        fails("keeps no earlier versions", "store rewind --kit " + kit + past);
        fails("only reads a store", "backup schedule data --every 1d" + past);
        fails(2, "--as-of=TIME", "store rewind");
        fails(2, "in the past", "store rewind --as-of 2999-01-31T18:00:00Z");
    }

    @Test
    void theKitWorksWithoutAClusterAndInANewOne() throws IOException {
        succeeds(add);
        backUp(RecoveryKit.read(kit).key());
        new CommandRunner()
                .ashlar(
                        "backup restore db --to-file "
                                + directory.resolve("image")
                                + " --kit "
                                + kit);
        connectTo(MemoryCluster.withTwoVolumes());
        Path moved = Files.move(store, directory.resolve("moved"));
        succeeds("store add main " + moved + " --kit " + kit + " --save-kit " + kit + "2");
        succeeds("backup list", "monday");
        fails("another cluster", "backup prune db --keep 1");
        fails("no backup of a volume with the prefix", "backup restore-all --prefix x");
        fails("not restored: db", "backup restore-all --mirrors 5");
    }

    @Test
    void theJsonOfAFailedRestoreHasItsWarnings() throws IOException {
        SampleBackups.create(store, "monday", "tuesday").close();
        Files.write(store.resolve("db/backups/monday"), new byte[64]);

        fails("not restored: db", "-o json backup restore-all --mirrors 5 --store " + store);

        ObjectMapper json = Json.MAPPER;
        assertContains(json.readTree(out).at("/warnings/0").asString(), "is damaged");
        assertFalse(json.readTree(err).isEmpty());
    }

    @Test
    void noRestoreChoosesBetweenTwoClusters() {
        SampleBackups.createOwned(store, cluster.clusterId(), BackupOwner.OPERATOR, "monday");
        SampleBackups.createOwned(
                store, new ClusterId(new UUID(9, 9)), BackupOwner.OPERATOR, "tuesday");

        for (String command :
                List.of(
                        "restore db",
                        "restore db --instant",
                        "restore db --to-file " + directory.resolve("image"),
                        "serve db")) {
            fails(
                    "several volumes have had the name 'db'",
                    "backup " + command + " --store " + store);
        }
        fails(cluster.clusterId() + " (this cluster)", "backup restore-all --store " + store);
        fails(
                "not restored: db",
                "backup restore-all --mirrors 5 --store " + store + " --cluster " + new UUID(9, 9));
    }

    @Test
    void theNameOfAVolumeDoesNotMeanAnotherClustersBackup() {
        SampleBackups.createOwned(
                store, new ClusterId(new UUID(9, 9)), BackupOwner.OPERATOR, "tuesday");
        succeeds("volume create db --size 1MiB --mirrors 1");

        for (String options : List.of("--overwrite", "--to copy", "--to copy --instant")) {
            fails("name it as db@tuesday", "backup restore db --store " + store + " " + options);
        }
    }

    @Test
    void aBlankVolumeDoesNotCountAsRestored() throws IOException {
        succeeds(add);
        backUp(RecoveryKit.read(kit).key());
        succeeds("volume create db --size 1MiB --mirrors 1");
        fails("not restored: db", "backup restore-all");
    }

    @Test
    void aDamagedVolumeDoesNotKeepTheStoreFromANewCluster() throws IOException {
        succeeds(add);
        backUp(RecoveryKit.read(kit).key());
        Files.move(store.resolve("db"), store.resolve("misplaced"));
        connectTo(MemoryCluster.withTwoVolumes());
        succeeds("store add --kit " + kit);
    }

    @Test
    void warnsIfTheLocationOfAKitIsEmpty() throws IOException {
        succeeds(add);
        Files.move(store, directory.resolve("elsewhere"));
        Files.createDirectory(store);
        connectTo(MemoryCluster.withTwoVolumes());
        assertContains(ashlar("store add --kit " + kit), "has no backups");
    }

    @Test
    void changesAreRecordedAsEvents() {
        succeeds(add);
        succeeds("store set main --save-kit " + kit + "2");
        succeeds("store remove main --force");
        for (String change : List.of("added", "changed", "removed")) {
            succeeds("events", "backup store main was " + change);
        }
    }

    @Test
    void anInterruptedOrRepeatedAddKeepsTheKey() throws IOException {
        FaultyClient failing = new FaultyClient(cluster);
        failing.on(Command.SetStore.class).refuse(ErrorCode.IO, "refused");
        CommandRunner.on(failing).ashlar(1, add);
        StoreDefinition first = RecoveryKit.read(kit);
        succeeds(add);
        succeeds(add + "2");
        succeeds("store kit main " + kit + "3");
        assertEquals(first, RecoveryKit.read(Path.of(kit + "3")));
        fails("cannot be changed", add + " --key " + keyFile(BackupKey.generate()));
        fails("cannot be changed", add + " --no-key");
        fails("already registered", add.replace("add main", "add other"));
    }

    @Test
    void registersNothingWithoutAKitOrWithAnotherKey() throws IOException {
        fails("cannot write the recovery kit", add + "/missing/kit");
        fails(
                "must not be inside the store",
                "store add main " + store + " --save-kit " + store + "/kit");
        String key = BackupKey.generate();
        backUp(key);
        fails("with another key", add);
        fails("with another key", add + " --no-key");
        assertFalse(Files.exists(kit));
        assertFalse(succeeds("store list").contains("main"));
        succeeds(add + " --key " + keyFile(key));
    }

    @Test
    void anEncryptedStoreAcceptsNoOtherBackups() {
        succeeds("backup schedule data --every 1d --store " + store);
        fails("sends unencrypted backups", add);
        succeeds("backup unschedule data");
        succeeds(add);
        assertThrows(StorageException.class, () -> SampleBackups.create(store, "plain"));
        assertThrows(StorageException.class, () -> backUp(BackupKey.generate()));
        BackupTask plain = new BackupTask(store.toString(), "", BackupTask.Keep.ALL);
        assertInstanceOf(
                Answer.Rejected.class,
                cluster.submit(
                        new Command.SetSchedule(
                                List.of("data"),
                                ScheduleSettings.ofBackups(
                                        new Recurrence(new Period(60), 0), plain, Optional.empty()),
                                1)));
    }

    @Test
    void warnsOfAForgottenKeyForAStoreThatIsNotRegistered() throws IOException {
        succeeds("backup schedule data --every 1d --store /b --key /k");
        assertContains(ashlar("backup schedule log --every 1d --store /b"), "NOT be encrypted");
        backUp(BackupKey.generate());
        Files.move(store.resolve("db"), store.resolve("other"));
        List<String> warnings = new ArrayList<>();
        SampleBackups.add(
                        Backups.open(store.toString(), Optional.empty()).warningTo(warnings::add),
                        "plain")
                .close();
        assertContains(warnings.toString(), "NOT encrypted");
    }

    @Test
    void anotherDirectoryAtTheSamePathIsNotTheStore() throws IOException {
        succeeds(add);
        Files.move(store, directory.resolve("elsewhere"));
        Files.createDirectory(store);
        fails("lacks the marker", "backup list");
        fails("lacks the marker", add);
        succeeds("store set main --mark --save-kit " + kit);
        succeeds("backup list");
    }

    @Test
    void removalNeedsTheKitAndNoSchedule() {
        succeeds(add);
        succeeds("backup schedule --label tier=gold --every 1d");
        fails("uses store 'main'", "store remove main --force");
        succeeds("backup unschedule --label tier=gold --store main");
        fails("cannot be restored", "store remove main");
        Path other = directory.resolve("other");
        RecoveryKit.write(
                other,
                new StoreDefinition(
                        "main", store.toString(), BackupKey.generate(), BucketSettings.NONE));
        fails("has another key", "store remove main --kit " + other);
        succeeds("store remove main --kit " + kit);
        fails("there is no store", "store show main");
    }

    @Test
    void readsCredentialsFromAFileOrTheEnvironment() throws IOException {
        Map<String, String> variables =
                Map.of("AWS_REGION", "eu", "AWS_ACCESS_KEY_ID", "a", "AWS_SECRET_ACCESS_KEY", "b");
        assertEquals(
                new BucketSettings("", "eu", "", false, "a", "b"),
                new BucketOptions().create(variables, _ -> true));
        Path file =
                keyFile(
                        "\uFEFF[default]\r\naws_access_key_id = id # note\r\nexport AWS_SECRET_ACCESS_KEY='s#/+='\r\n");
        BucketOptions options =
                CommandLine.populateCommand(new BucketOptions(), "--credentials", file.toString());
        assertEquals(
                new BucketSettings("", "eu", "", false, "id", "s#/+="),
                options.create(variables, _ -> true));
        Files.writeString(file, "AWS_SESSION_TOKEN=t", StandardOpenOption.APPEND);
        assertThrows(StorageException.class, () -> options.create(variables, _ -> true));
        assertThrows(StorageException.class, () -> new BucketOptions().create(Map.of(), _ -> true));
    }

    @Test
    void aCredentialsFileOverridesTheEndpointAndRegionOfTheEnvironment() throws IOException {
        String file =
                keyFile(
                                "aws_access_key_id=a\naws_secret_access_key=b\nregion=eu\nAWS_ENDPOINT_URL=http://127.0.0.1:1\n")
                        .toString();
        BucketOptions options =
                CommandLine.populateCommand(new BucketOptions(), "--credentials", file);
        BucketSettings expected =
                new BucketSettings("http://127.0.0.1:1", "eu", "", false, "a", "b");
        assertEquals(expected, options.create(Map.of("AWS_REGION", "us"), _ -> true));
        assertEquals(
                expected,
                options.applyTo(new StoreDefinition("main", "s3://b/p", "", BucketSettings.NONE))
                        .bucket());
        CommandLine.populateCommand(options, "--credentials", file, "--region", "given");
        assertEquals("given", options.create(Map.of(), _ -> true).region());
    }

    @Test
    void aLargeBundleIsReducedToWhatTheServerNeeds() throws Exception {
        StringBuilder system = new StringBuilder();
        for (Certificate authority : SystemAuthorities.read(Optional.empty())) {
            system.append(pem(authority.getEncoded())).append('\n');
        }
        Path bundle = Files.writeString(directory.resolve("bundle.pem"), system);
        Map<String, String> variables = Map.of("AWS_CA_BUNDLE", bundle.toString());
        BucketOptions options =
                CommandLine.populateCommand(new BucketOptions(), "--no-credentials");
        assertEquals("", options.create(variables, _ -> false).ca());

        byte[] other = SystemAuthorities.read(Optional.empty()).getFirst().getEncoded().clone();
        other[other.length - 1]++; // another signature makes it another certificate
        Files.writeString(bundle, pem(other), StandardOpenOption.APPEND);
        assertEquals("", options.create(variables, _ -> true).ca());
        assertEquals(pem(other), options.create(variables, _ -> false).ca());
    }

    private static String pem(byte[] certificate) {
        return "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----"
                .formatted(Base64.getEncoder().encodeToString(certificate));
    }
}
