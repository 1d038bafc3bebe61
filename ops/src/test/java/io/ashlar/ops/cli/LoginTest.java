package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.config.ServerCertificate;
import io.ashlar.common.crypt.MasterId;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.ops.api.TestApi;
import io.ashlar.ops.api.job.ApiSettings;
import io.ashlar.ops.authority.Applicant;
import io.ashlar.ops.authority.Enrolment;
import io.ashlar.ops.cli.config.LoginFile;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import java.io.StringWriter;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Commands after {@code ashlar login}, on an API with a metadata group in memory. */
class LoginTest extends CommandRunner {
    /** Each line has a command's exit code and its words. */
    private static final String FOR_TENANTS =
            """
            0 volume create a-1 --size 1MiB --compression zstd
            1 volume create a-1 --size 1MiB
            2 volume create a-2
            0 volume create a-2 --size 1MiB
            0 volume protect a-1
            1 volume delete a-1
            0 volume grow a-1 --size 2MiB
            0 volume set a-1 --mirrors 2
            0 volume set a-1 --compression off
            0 volume label a-1 tier=gold
            1 volume label a-1 tier=silver --if-match 1-0000000000000000
            0 volume etag a-1
            0 volume rename a-2 a-3
            1 volume show a-2
            0 volume publish a-3 --node n1
            0 volume publish a-3 --node n2 --only
            0 volume unpublish a-3
            1 volume handover a-3
            0 snapshot create a-1@s a-3@s
            0 snapshot label a-1@s k=v
            0 snapshot mark a-1@s
            0 snapshot schedule a-1 --every 1d --keep 2
            0 snapshot schedule a-1 --every 1w --on sunday --time-zone Europe/Berlin --keep 2
            0 snapshot schedules
            0 snapshot clone a-1@s a-4
            0 snapshot unschedule a-1
            0 volume clone a-3 a-5 --delete-protection
            0 volume show a-4 -o json
            0 volume flatten a-4 --no-wait
            0 snapshot delete a-3@s --yes
            0 snapshot list
            0 snapshot list --label k=v
            0 snapshot list --deleted
            0 volume delete a-3
            0 volume list --deleted
            0 volume undelete a-3
            0 volume delete a-3
            0 volume delete a-4
            1 volume show a-4 -o json
            0 volume list
            0 top --once
            0 job list
            0 replication list
            1 replication show a-none
            """;

    private static final String FOR_ADMINISTRATORS =
            """
            0 df
            0 volume purge a-3
            0 volume create a-6 --size 1MiB --delete-protection
            0 volume unprotect a-6
            0 volume delete a-6 --purge
            0 df --mirrors 2
            0 balance
            0 explain a-1
            0 explain server-1
            0 snapshot schedule --label tier=gold --every 1h --keep 1
            0 snapshot unschedule --label tier=gold
            0 server maintenance enter server-3 --force --no-wait
            0 server maintenance exit server-3 --no-wait
            0 server drain server-3 --no-wait
            0 server list
            0 server undrain server-3
            0 device drain server-3 /disk --no-wait
            0 device undrain server-3 /disk
            """;
    private static final String REFUSED =
            String.join(
                    "|",
                    "volume (import|export|rekey|override)|snapshot diff|server remove|mirror move",
                    "backup (claims|prune|release|repair|restore-all|serve|tables)|device (remove|set-class)",
                    "replication (add|create|delete|demote|promote|rejoin|set|test)",
                    "metadata (add|export|remove|transfer)|bench|doctor|safety|resume|console|settings",
                    "(remote|rewrite|source|hold|token|cluster|host-key|secret|encryption) .*",
                    "store (?!list).*|machine (?!list|adopt).*|support-bundle|notify .*");

    @AutoClose private final TestApi api;
    private final Path home;
    private final Path saved;

    LoginTest(@TempDir Path home, @TempDir Path store) {
        this.home = home;
        saved = home.resolve(".config/ashlar/login.json");
        api = new TestApi(store);
        environment.put("HOME", home.toString());
    }

    private void logIn(Role role, String prefix) {
        environment.put("ASHLAR_TOKEN", api.cluster.token("me", role, prefix, Quota.NONE));
        succeeds("login " + api.url(), "logged in to " + api.url(), "token 'me'");
        environment.remove("ASHLAR_TOKEN");
    }

    @Test
    void aTenantsVolumesAndClonesFollowTheEncryptionSetting() {
        logIn(Role.VOLUMES, "a-");
        ashlar("volume create a-plain --size 1MiB");
        MasterId master = api.cluster.requireEncryption();
        ashlar("volume create a-new --size 1MiB");
        ashlar("volume clone a-plain a-clone");
        assertEquals(master, api.cluster.masterKeyOf("a-new"));
        assertEquals(master, api.cluster.masterKeyOf("a-clone"));
    }

    private void assertSameAsDirect(String script) {
        MemoryCluster twin = MemoryCluster.takingSnapshots();
        List.of(twin, api.cluster)
                .forEach(cluster -> {
                    cluster.addServer(4);
                    List.of(1, 2, 3, 4).forEach(server -> cluster.report(server, List.of()));
                });
        // Tokens and volumes take their ids from one counter.
        api.cluster
                .tables()
                .tokens()
                .rows()
                .forEach(row -> twin.token(row.name(), row.role(), row.prefix(), row.quota()));
        CommandRunner direct = CommandRunner.on(twin);

        assertAll(
                script.lines()
                        .map(line ->
                                () -> {
                                    int code = line.charAt(0) - '0';
                                    String command = line.substring(2);
                                    assertEquals(
                                            stable(direct.ashlar(code, command)),
                                            stable(ashlar(code, command)),
                                            command);
                                }));
    }

    /** Removes times, random ids, and the padding that depends on them. */
    private static String stable(String output) {
        return output.replaceAll("\\d{4}-\\d\\d-\\d\\d[T ][\\d:.]+|\\d+ ?s\\b|clone-\\S+", "")
                .replaceAll(" +", " ");
    }

    @Test
    void anAdministratorGetsTheSameOutputAsOnTheCluster() {
        logIn(Role.ADMIN, "");
        assertSameAsDirect(FOR_TENANTS + FOR_ADMINISTRATORS);
        succeeds("events", "a-1", "me");
        succeeds("status");
        succeeds("explain");
    }

    @Test
    void aTenantGetsTheSameOutputForItsVolumes() {
        logIn(Role.VOLUMES, "a-");
        assertSameAsDirect(FOR_TENANTS);
        succeeds("volume create a-6 --size 1MiB");
        for (String command :
                List.of("volume purge a-3", "volume delete a-6 --purge", "volume unprotect a-1")) {
            fails("only an administrator", command);
        }
        for (String command : List.of("status", "explain a-1", "server list", "df --mirrors 3")) {
            fails("without a prefix", command);
        }
        api.cluster.create("b-secret", 1);
        CommandRunner.on(api.cluster).ashlar("volume clone b-secret a-clone");
        for (String command : List.of("volume show a-clone", "volume list", "df", "events")) {
            assertFalse(succeeds(command, "a-clone").contains("secret"), out);
        }
    }

    @Test
    void aConditionalChangeWorksOnce() throws IOException {
        logIn(Role.VOLUMES, "a-");
        api.cluster.create("a-1", 1);
        String tag = json("volume etag a-1 -o json").get("etag").asString();
        succeeds("volume grow a-1 --size 2MiB --if-match " + tag);
        fails("has changed", "volume delete a-1 --if-match " + tag);
    }

    @ParameterizedTest
    @CsvSource({"ADMIN,''", "VOLUMES,a-"})
    void backupSchedulesNameTheirStore(Role role, String prefix) {
        logIn(role, prefix);
        api.cluster.create("a-1", 1);
        assertEquals(role == Role.ADMIN, succeeds("store list", "main").contains("/"));
        fails("the stores are [main]", "backup schedule a-1 --every 1d --store other");
        succeeds("backup schedule a-1 --every 1d --drill-every 7d --keep 3", "main");
        assertEquals(3, api.cluster.job().task().keep().last());
        succeeds("backup schedule a-1 --every 1d --time-zone Asia/Tokyo", "Asia/Tokyo");
        succeeds("backup run a-1 --store main --no-wait");
        succeeds("backup schedules", "a-1", "main");
        succeeds("backup unschedule a-1 --store main");
        assertEquals(List.of(), api.cluster.tables().jobs().rows());
    }

    @Test
    void everyCommandIsClassified() {
        assertEquals(
                List.of(),
                HelpTest.withSubcommands(commands())
                        .filter(command -> command.getSubcommands().isEmpty())
                        .map(command ->
                                command.getCommandSpec()
                                        .qualifiedName()
                                        .substring("ashlar ".length()))
                        .filter(name ->
                                (LoginUse.of(name) == LoginUse.REFUSED) != name.matches(REFUSED))
                        .toList(),
                "add each to LoginUse and use/login.md, or list it here as refused");
    }

    @Test
    void otherCommandsAreRefusedBeforeAnyRequest() {
        logIn(Role.ADMIN, "");
        var requests = api.cluster.on(Object.class).before(_ -> {});
        Path local = home.resolve("local");
        for (String command :
                List.of(
                        "token list",
                        "volume export a " + local + " --no-wait",
                        "snapshot revert a@s --force",
                        "backup create a --store " + local,
                        "backup restore a --skip-unreadable",
                        "volume create a --size 1MiB --master-key " + local)) {
            fails("run it on a machine of the cluster", command);
        }
        succeeds("token list --help", "Usage");
        succeeds("config example server");
        assertEquals(0, requests.seen());
        assertFalse(Files.exists(local));
    }

    @Test
    void aNamedGroupTakesPrecedenceAndDaemonsIgnoreTheLogin() {
        logIn(Role.ADMIN, "");
        api.cluster.create("remote", 1);
        fails("no metadata group is named", "runner");
        connectTo(MemoryCluster.withTwoVolumes());
        succeeds("volume show data");
        fails("do not use a login", "login " + api.url());
        environment.put(LoginFile.VARIABLE, saved.toString());
        fails("unset one of them", "volume list");
        String group = environment.put(Session.GROUP_VARIABLE, "");
        succeeds("--metadata " + group + " volume show data");
        succeeds("volume show remote");
        environment.put(LoginFile.VARIABLE, home.resolve("other").toString());
        fails("does not exist", "volume list");
    }

    @Test
    void besideADevClusterTheLoginMustBeChosen() {
        logIn(Role.ADMIN, "");
        api.cluster.create("remote", 1);
        assertContains(
                besideDevCluster(1, "volume", "delete", "remote"),
                "ASHLAR_LOGIN=" + saved,
                "ASHLAR_METADATA=dev-peers");
        environment.put(LoginFile.VARIABLE, saved.toString());
        assertContains(besideDevCluster(0, "volume", "list"), "remote");
    }

    /** Replaces the registry, in which a process cannot find its own entry. */
    private String besideDevCluster(int code, String... words) {
        StringWriter output = new StringWriter();
        CommandLine line = commandLine(output, output, words);
        LoginStrategy real = (LoginStrategy) line.getExecutionStrategy();
        line.setExecutionStrategy(
                new LoginStrategy(
                        real.session(), real.file(), () -> Optional.of("dev-peers"), real.next()));
        assertEquals(code, Ashlar.execute(line, words), output::toString);
        return output.toString();
    }

    @Test
    void eachCommandTrustsOnlyTheAuthorityInTheFile() throws IOException {
        Path own = authority("own");
        Path other = authority("other");
        try (TestApi secure =
                new TestApi(
                        new ApiSettings(Optional.empty(), Map.of(), Optional.empty()),
                        Optional.empty(),
                        new HostPort("127.0.0.1", 0),
                        Optional.of(
                                new ServerCertificate(
                                        own.resolveSibling("cert.pem"),
                                        own.resolveSibling("key.pem"))))) {
            environment.put(
                    "ASHLAR_TOKEN", secure.cluster.token("me", Role.VIEWER, "", Quota.NONE));
            String login = "login " + secure.url();
            fails("add --fingerprint or --ca", login);
            fails("is not trusted", login + " --ca " + other);
            fails("needs a regular file", login + " --ca " + home);
            fails("does not exist", login + " --ca " + home.resolve("missing"));
            assertFalse(Files.exists(saved));

            succeeds(login + " --ca " + own);
            succeeds("volume list");
            Files.write(own, Files.readAllBytes(other));
            fails("is not trusted", "volume list");
        }
    }

    /** Creates a TLS directory, and returns its authority's certificate. */
    private Path authority(String name) {
        Path tls = home.resolve(name);
        Enrolment.createAuthority(
                tls,
                new Applicant(
                        name,
                        Optional.of(new HostPort("127.0.0.1", 1)),
                        Optional.empty(),
                        List.of()),
                MachineList.DEFAULT_LIFETIME);
        return tls.resolve("ca.pem");
    }

    @Test
    void theTokenIsStoredPrivatelyAndNeverPrinted() throws IOException {
        String secret = api.cluster.token("me", Role.VIEWER, "", Quota.NONE);
        Path file =
                Files.writeString(
                        home.resolve("token"),
                        "# mine\r\n" + secret + "\r\n",
                        StandardCharsets.UTF_16);
        try (Socket down = reservePort()) {
            succeeds(
                    "login http://127.0.0.1:%d,%s --token-file %s"
                            .formatted(down.getLocalPort(), api.url(), file));
            assertEquals(
                    "rw-------",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(saved)));
            environment.put("ASHLAR_TOKEN", "ashlar_wrong");
            fails("unknown, revoked or expired", "login " + api.url());
            assertFalse(succeeds("login -o json", "viewer").contains(secret));
        }
        Files.setPosixFilePermissions(saved, PosixFilePermissions.fromString("rw-r--r--"));
        fails("chmod 600", "volume list");
        succeeds("logout");
        fails("no metadata group is named", "volume list");

        environment.put(LoginFile.VARIABLE, file.toString());
        for (String command :
                List.of("logout", "volume list", "login " + api.url() + " --token-file " + file)) {
            fails("is not a saved login", command);
            assertFalse(err.contains(secret));
        }
    }
}
