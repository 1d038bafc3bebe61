package io.ashlar.ops.process;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.raft.RaftMetadataClient;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.attach.BulkExport;
import io.ashlar.ops.authority.Applicant;
import io.ashlar.ops.authority.Enrolment;
import io.ashlar.ops.authority.JoinToken;
import io.ashlar.ops.authority.Machines;
import io.ashlar.ops.authority.OfflineEnrolment;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.volume.RecoverableVolumes;
import io.ashlar.ops.volume.VolumeReport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * A cluster of real processes, run by {@code ops/local-cluster} in {@code target/clusters/NAME}.
 * Closing it deletes the data, releases the ports and keeps the logs.
 *
 * <p>By default it has the security of {@code ashlar init}. Its daemons and commands share the
 * certificate of one member, and its NBD clients have that of a host.
 */
final class LocalCluster implements AutoCloseable {

    /** The option for a test that depends on the replication of metadata. */
    static final String THREE_PEERS = "--peers=3";

    /** The short forms save the CPU time of two more JVMs and their heartbeats. */
    private static final String DEFAULT_PEERS = TestForm.choose("--peers=1", THREE_PEERS);

    private static final String MEMBER = "tls";
    private static final String HOST = "host";
    private static final long DEVICE_BYTES = 4L << 30;
    private static final Duration COMMAND_LIMIT = Duration.ofSeconds(90);
    private static final String OPS = Path.of("").toAbsolutePath().toString();

    /** Whether this build's short commands run in the test's JVM, and not through the launcher. */
    private static final boolean IN_PROCESS = TestForm.choose(true, false);

    private final Path directory;
    private final MetadataClient metadata;

    /** The {@code ops} directory of the build that started the cluster. */
    private final String builtIn;

    /** The output of {@code local-cluster env} at the start. Only the process ids change later. */
    private final JsonNode layout;

    private final Set<String> paused = new HashSet<>();

    private final boolean secure;
    private Optional<Program> hostAgent = Optional.empty();

    private LocalCluster(Path directory, String builtIn) {
        this.directory = directory;
        this.layout = env(directory);
        this.secure = layout.has("tls");
        Stream<String> peers = Stream.of(layout.get("metadata").asString().split(",", -1));
        this.metadata =
                new RaftMetadataClient(
                        peers.map(HostPort::parse).toList(),
                        COMMAND_LIMIT,
                        tlsFiles(memberDirectory()));
        this.builtIn = builtIn;
    }

    /**
     * Starts a cluster in an empty directory, with options for {@code local-cluster} and {@code -D}
     * or {@code -X} options for the daemons. By default it has three servers, and one metadata peer
     * in the short form or three in the full form.
     */
    static LocalCluster start(String name, String... options) {
        Path directory = emptyDirectory(name);
        try {
            OfflineEnrolment.create(
                    directory.resolve(MEMBER),
                    new HostPort("127.0.0.1", freePort()),
                    directory.resolve(HOST));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return launch(OPS, directory, List.of(DEFAULT_PEERS, "--secure", "--no-agent"), options)
                .prepare(cluster -> Machines.publish(cluster.metadata, cluster.memberDirectory()));
    }

    /** Like {@link #start}, but the host joins with a token, and both machines run an agent. */
    static LocalCluster startWithAgents(String name, String... options) {
        return launch(OPS, emptyDirectory(name), List.of(DEFAULT_PEERS, "--secure"), options)
                .prepare(LocalCluster::enrolHost);
    }

    /** Like {@link #start}, but without the built-in authority, and by default without TLS. */
    static LocalCluster startPlain(String name, String... options) {
        return launch(OPS, emptyDirectory(name), List.of(DEFAULT_PEERS), options);
    }

    /** Starts three peers and three servers of another build, given its {@code ops} directory. */
    static LocalCluster startReleased(Path ops, String name, String... options) {
        return launch(ops.toString(), emptyDirectory(name), List.of(), options);
    }

    private static Path emptyDirectory(String name) {
        Path directory = Path.of("target", "clusters", name).toAbsolutePath();
        deleteAll(directory);
        return directory;
    }

    private static LocalCluster launch(
            String ops, Path directory, List<String> defaults, String... options) {
        // If an option is given twice, the last value applies.
        List<String> words = new ArrayList<>(List.of("start", "--device-bytes=" + DEVICE_BYTES));
        List<String> properties = new ArrayList<>();
        words.addAll(defaults);
        Stream.of(options)
                .forEach(option -> (option.matches("-[DX].*") ? properties : words).add(option));
        runWith(
                String.join(" ", properties),
                command(ops, directory, words.toArray(String[]::new)));
        LocalCluster cluster = new LocalCluster(directory, ops);
        // The metadata client has no certificate of an outside authority.
        boolean reachable = words.stream().noneMatch(word -> word.startsWith("--tls"));
        return reachable ? cluster.prepare(LocalCluster::awaitServers) : cluster;
    }

    /** Stops the daemons if the step fails, because no caller can close the cluster then. */
    private LocalCluster prepare(Consumer<LocalCluster> step) {
        try {
            step.accept(this);
            return this;
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    private void enrolHost() {
        JoinToken token =
                Machines.createToken(metadata, Machine.Role.HOST, List.of("*"), COMMAND_LIMIT);
        Applicant host = new Applicant(HOST, Optional.empty(), Optional.empty(), List.of());
        var _ = Enrolment.join(hostDirectory(), token, host, Optional.empty());
        startHostAgent();
    }

    private void startHostAgent() {
        hostAgent =
                Optional.of(
                        Program.start(
                                List.of(OPS + "/bin/ashlar", "--tls=" + hostDirectory(), "agent")));
    }

    /** Returns the TLS directory of the daemons and commands. */
    Path memberDirectory() {
        return directory.resolve(MEMBER);
    }

    /** Returns the TLS directory of the NBD clients. */
    Path hostDirectory() {
        return directory.resolve(HOST);
    }

    Optional<TlsFiles> memberTls() {
        return tlsFiles(memberDirectory());
    }

    Optional<TlsFiles> hostTls() {
        return tlsFiles(hostDirectory());
    }

    private Optional<TlsFiles> tlsFiles(Path files) {
        return secure ? Optional.of(TlsFiles.in(files)) : Optional.empty();
    }

    private static String control(Path directory, String... words) {
        return Program.run(COMMAND_LIMIT, command(OPS, directory, words).toArray(String[]::new));
    }

    private static void runWith(String daemonJavaOptions, List<String> command) {
        Stream<String> env = Stream.of("env", "ASHLAR_DAEMON_JAVA_OPTS=" + daemonJavaOptions);
        Program.run(COMMAND_LIMIT, Stream.concat(env, command.stream()).toArray(String[]::new));
    }

    private static List<String> command(String ops, Path directory, String... words) {
        List<String> command = new ArrayList<>(List.of(ops + "/local-cluster"));
        command.addAll(List.of(words));
        command.addAll(List.of("--dir", directory.toString()));
        return command;
    }

    void kill(String process) {
        control(directory, "kill", process);
    }

    /** Kills the whole metadata group. */
    void killPeers() {
        peerProcesses().forEach(this::kill);
    }

    private Stream<String> peerProcesses() {
        return layout.get("pids")
                .propertyStream()
                .map(Map.Entry::getKey)
                .filter(process -> process.startsWith("metadata-"));
    }

    /** Freezes a process with SIGSTOP. Its connections and files stay open. */
    void pause(String process) {
        control(directory, "pause", process);
        paused.add(process);
    }

    void resume(String process) {
        control(directory, "resume", process);
        paused.remove(process);
    }

    /** Restarts killed processes, resumes frozen ones, and deletes all volumes. */
    void restore() {
        List.copyOf(paused).forEach(this::resume);
        startStopped();
        awaitServers();
        RecoverableVolumes deleted = new RecoverableVolumes(metadata);
        deleted.list("").forEach(deleted::purge);
        if (metadata.ask(new Query.ListVolumes(false, VolumeSelection.ALL, /* retained= */ true))
                instanceof Answer.Volumes(var volumes, _, _)) {
            for (VolumeRow volume : volumes) {
                Await.until(
                        "volume " + volume.name() + " is deleted",
                        COMMAND_LIMIT,
                        () ->
                                metadata.submit(
                                        new Command.DeleteVolume(volume.name(), true, true)
                                                .permanently()),
                        answer -> answer instanceof Answer.Done);
            }
        }
    }

    /**
     * A server gets no new mirrors until the group has renewed its session. That expires while the
     * server is frozen, and on a busy machine also before its first heartbeat.
     */
    private void awaitServers() {
        Await.until(
                "all servers are alive",
                COMMAND_LIMIT,
                () -> metadata.ask(new Query.ListServers()),
                answer ->
                        answer instanceof Answer.Servers servers
                                && servers.servers().stream()
                                        .allMatch(row -> row.state() == ServerState.ALIVE));
    }

    /** Starts all processes that are not running. */
    void startStopped() {
        if (hostAgent.filter(agent -> !agent.running()).isPresent()) {
            startHostAgent();
        }
        control(directory, "start");
    }

    /** Stops all processes, and keeps the data. */
    void stop() {
        hostAgent.ifPresent(Program::close);
        control(directory, "stop");
    }

    void restart(String process) {
        control(directory, "restart", process);
    }

    /** Restarts a process with the build that started the cluster. */
    void restartReleased(String process) {
        runWith("", command(builtIn, directory, "restart", process));
    }

    /** Like {@link #restartReleased}, but the process must refuse to start. Returns its log. */
    String restartReleasedFails(String process) {
        Program.runToFailure(
                COMMAND_LIMIT,
                command(builtIn, directory, "restart", process).toArray(String[]::new));
        return log(process);
    }

    /** Restarts a process with additional JVM options. */
    void restartWith(String process, String javaOptions) {
        runWith(javaOptions, command(OPS, directory, "restart", process));
    }

    /** Sends SIGHUP to each process, and waits until it has logged {@code answer}. */
    void hangUp(String answer) {
        env().get("pids").propertyNames().forEach(process -> hangUp(process, answer));
    }

    /** Sends SIGHUP to one process, and waits until it has logged {@code answer} once more. */
    void hangUp(String process, String answer) {
        int before = count(answer, log(process));
        Program.run(COMMAND_LIMIT, "kill", "-HUP", env().get("pids").get(process).asString());
        Await.until(
                process + " has read its files again",
                COMMAND_LIMIT,
                () -> count(answer, log(process)),
                now -> now > before);
    }

    private static int count(String text, String log) {
        return log.split(Pattern.quote(text), -1).length;
    }

    /** Deletes the data directory of a killed process, to simulate the loss of its disk. */
    void erase(String process) {
        deleteAll(data(process));
    }

    /** Returns all metadata peers in the format of {@code --peers}. */
    String peers() {
        List<String> peers = new ArrayList<>();
        for (String address : layout.get("metadata").asString().split(",", -1)) {
            peers.add("metadata-%d@%s".formatted(peers.size() + 1, address));
        }
        return String.join(",", peers);
    }

    /** Returns the directory with a process's persistent state. */
    Path data(String process) {
        return directory.resolve(process).resolve("data");
    }

    /** Restarts a process without waiting. A server is not ready until the metadata group is. */
    Program restarting(String process) {
        return Program.start(command(OPS, directory, "restart", process));
    }

    JsonNode env() {
        return env(directory);
    }

    private static JsonNode env(Path directory) {
        return json(control(directory, "env"));
    }

    static JsonNode json(String text) {
        try {
            return Json.MAPPER.readTree(text);
        } catch (JacksonException e) {
            throw new IllegalStateException("no JSON: " + text, e);
        }
    }

    /** Returns the NBD URI of a volume at a server, as libnbd and {@link Clients} take it. */
    String uri(String server, String volume) {
        return layout.get("nbd").get(server).asString()
                + "/"
                + volume
                + (secure ? Clients.CERTIFICATES + hostDirectory() : "");
    }

    Path device(String server) {
        return Path.of(layout.get("devices").get(server).get(0).asString());
    }

    /** Returns the whole log of a process. */
    String log(String process) {
        return TestFiles.read(directory.resolve(process).resolve("log"));
    }

    /** Runs an {@code ashlar} command that must succeed, and returns its output. */
    String ashlar(String... words) {
        return IN_PROCESS
                ? CommandRunner.succeedsWithin(COMMAND_LIMIT, arguments(words))
                : Program.run(COMMAND_LIMIT, commandLine(OPS, words));
    }

    /** Like {@link #ashlar}, but parses the output. The words must select JSON output. */
    JsonNode ashlarJson(String... words) {
        return json(ashlar(words));
    }

    void createVolume(String name, String size, String... options) {
        ashlar(Program.concat(List.of("volume", "create", name, "--size", size), options));
    }

    /** Like {@link #ashlar}, but with the launcher of the build that started the cluster. */
    String releasedAshlar(String... words) {
        return Program.run(COMMAND_LIMIT, commandLine(builtIn, words));
    }

    /** Runs an {@code ashlar} command that must fail, and returns its output. */
    String ashlarFails(String... words) {
        return IN_PROCESS
                ? CommandRunner.failsWithin(COMMAND_LIMIT, arguments(words))
                : launcherFails(words);
    }

    /** Like {@link #ashlarFails}, but always in a process of its own, as a daemon needs. */
    String launcherFails(String... words) {
        return Program.runToFailure(COMMAND_LIMIT, commandLine(OPS, words));
    }

    /** Starts an {@code ashlar} daemon in the background. Closing the result kills it. */
    Program daemon(String... words) {
        return Program.start(List.of(commandLine(OPS, words)));
    }

    /** Starts a runner, and waits until it is registered. Closing the result kills it. */
    Program startRunner(String name, Path scratch) {
        Path ready = scratch.resolve(name + ".ready");
        Program runner = daemon("runner", "--name", name, "--ready-file", ready.toString());
        Await.until(
                "the runner is registered",
                Duration.ofMinutes(2),
                () -> Files.exists(ready) || !runner.running());
        return runner;
    }

    /** Starts the management API with HTTPS at {@link #api}. Closing the result kills it. */
    Program startApi() {
        return daemon(
                "api",
                "--listen=" + api(),
                "--https-certificate=" + memberDirectory().resolve("cert.pem"),
                "--https-key=" + memberDirectory().resolve("key.pem"));
    }

    /** Returns an address in the cluster's port range that no other process uses. */
    HostPort api() {
        HostPort first = nbd("server-1");
        return new HostPort(first.host(), first.port() - 1);
    }

    private String[] commandLine(String ops, String... words) {
        return Stream.concat(Stream.of(ops + "/bin/ashlar"), arguments(words).stream())
                .toArray(String[]::new);
    }

    /** Returns the words of a command after the options that connect it to this cluster. */
    List<String> arguments(String... words) {
        List<String> all =
                new ArrayList<>(List.of("--metadata", layout.get("metadata").asString()));
        if (secure) {
            all.add("--tls=" + memberDirectory());
        }
        all.addAll(List.of(words));
        return all;
    }

    /** Returns the current report of {@code volume show}. */
    VolumeReport volume(String name) {
        return switch (metadata.ask(new Query.ShowVolume(name))) {
            case Answer.Volume(var view) -> VolumeReport.of(view);
            case Answer other -> throw new IllegalStateException(name + ": " + other);
        };
    }

    /** Waits until the volume's report meets a condition. */
    VolumeReport await(String what, String name, Duration limit, Predicate<VolumeReport> wanted) {
        return Await.until(what, limit, () -> volume(name), wanted);
    }

    /** Waits until all mirrors of the volume hold all acknowledged writes. */
    VolumeReport awaitInSync(String name, Duration limit) {
        return await(
                "all mirrors of " + name + " in sync",
                name,
                limit,
                volume -> volume.mirrors().stream().allMatch(VolumeReport.Mirror::inSync));
    }

    /**
     * Waits until every server has reported exactly the keys of this file. Names would not show a
     * replaced key.
     */
    void awaitMasterKeys(Path file, Duration limit) {
        Set<MasterId> ids = MasterKeys.open(file).ids();
        Await.until(
                "all servers have master keys " + ids,
                limit,
                () -> metadata.ask(new Query.ListServers(true)),
                answer ->
                        answer instanceof Answer.Servers servers
                                && servers.reports().size() == servers.servers().size()
                                && servers.reports().values().stream()
                                        .allMatch(report ->
                                                ids.equals(Set.copyOf(report.masterKeys()))));
    }

    /** Returns the newest cluster events. */
    List<NewsRow> events() {
        return ((Answer.News) metadata.ask(new Query.ReadNews(-1000, 1000))).rows();
    }

    /** Returns the name of the metadata leader. */
    String metadataLeader() {
        return switch (metadata.ask(new Query.ShowStatus())) {
            case Answer.Status status -> status.leader();
            case Answer other -> throw new IllegalStateException(other.toString());
        };
    }

    @Override
    public void close() {
        metadata.close();
        // An orderly stop takes seconds, and saves only what is deleted next.
        for (JsonNode pid : env().get("pids")) {
            ProcessHandle.of(pid.asLong()).ifPresent(ProcessHandle::destroyForcibly);
        }
        stop();
        try (Stream<Path> homes = Files.list(directory)) {
            homes.filter(Files::isDirectory)
                    .flatMap(home -> Stream.of(home.resolve("data"), home.resolve("device-1")))
                    .forEach(LocalCluster::deleteAll);
            // The cluster's port range is reserved for as long as this file exists.
            Files.delete(directory.resolve(".lock"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    /** Returns a server's NBD address. */
    HostPort nbd(String server) {
        URI uri = URI.create(layout.get("nbd").get(server).asString());
        return new HostPort(uri.getHost(), uri.getPort());
    }

    /** Returns a server's NVMe address. The cluster must have been started with {@code --nvme}. */
    HostPort nvme(String server) {
        return HostPort.parse(layout.get("nvme").get(server).asString());
    }

    /** Attaches a client to a volume or snapshot through one server, without failover. */
    BulkClient attach(String server, String name) {
        return BulkClient.attach(export(List.of(server), name), List.of());
    }

    BulkExport export(List<String> servers, String name) {
        return new BulkExport(
                servers.stream().map(this::nbd).toList(),
                name,
                hostTls(),
                () -> {},
                BulkExport.TIMEOUT);
    }

    private static void deleteAll(Path root) {
        if (!Files.exists(root)) {
            return;
        }
        try (Stream<Path> tree = Files.walk(root)) {
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    MetadataClient metadata() {
        return metadata;
    }
}
