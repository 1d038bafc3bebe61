package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.crypt.SealingKey;
import io.ashlar.ops.cli.OptionsPage;
import io.ashlar.ops.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Renders the Helm chart with the real {@code helm}, without a Kubernetes cluster. */
@Tag("long")
class ChartIT {

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Path HELM = Path.of("target", "kubernetes-tools", "bin", "helm");
    private static final Path MANIFESTS = Path.of("kubernetes");
    private static final Path CHART = MANIFESTS.resolve("chart");

    private static final String DRIVER = "--set=metadata.addresses={m1:10801}";
    private static final String CLUSTER =
            "--set=mode=cluster,metadata.nodes={a,b,c},server.nodes={a,b,c},tls.secretName=ashlar-credentials";
    private static final String METRICS_TOKEN = "--set=monitoring.tokenSecretName=ashlar-metrics";
    private static final String ALL_FEATURES =
            "--values=" + Path.of("src", "test", "resources", "chart-values.yaml");
    private static final String ALL_APIS =
            "--api-versions="
                    + String.join(
                            ",",
                            "snapshot.storage.k8s.io/v1/VolumeSnapshotClass",
                            "groupsnapshot.storage.k8s.io/v1/VolumeGroupSnapshotClass",
                            "storage.k8s.io/v1/VolumeAttributesClass",
                            "cbt.storage.k8s.io/v1beta1/SnapshotMetadataService",
                            "monitoring.coreos.com/v1/ServiceMonitor",
                            "monitoring.coreos.com/v1/PrometheusRule");

    @TempDir Path scratch;

    @BeforeEach
    void requireHelm() {
        Program.requireFile(HELM, "run ops/testing/run kubernetes --fetch");
    }

    private static String[] helm(String command, String... options) {
        return Program.concat(
                List.of(HELM.toString(), command, CHART.toString(), METRICS_TOKEN), options);
    }

    static List<JsonNode> parse(String yaml) {
        LoaderOptions strict = new LoaderOptions();
        strict.setAllowDuplicateKeys(false);
        ObjectMapper mapper = Json.MAPPER;
        Iterable<Object> documents = new Yaml(new SafeConstructor(strict)).loadAll(yaml);
        return StreamSupport.stream(documents.spliterator(), false)
                .<JsonNode>map(mapper::valueToTree)
                .toList();
    }

    private static List<JsonNode> render(String... options) {
        return parse(Program.run(LIMIT, helm("template", options)));
    }

    static JsonNode find(List<JsonNode> objects, String kind, String name) {
        return objects.stream()
                .filter(object -> object.path("kind").asString().equals(kind))
                .filter(object -> object.at("/metadata/name").asString().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + kind + " " + name));
    }

    private static Set<String> kinds(List<JsonNode> objects) {
        return objects.stream()
                .map(object -> object.path("kind").asString())
                .collect(Collectors.toSet());
    }

    private static List<JsonNode> pods(List<JsonNode> objects) {
        return objects.stream()
                .map(object -> object.at("/spec/template/spec"))
                .filter(JsonNode::isObject)
                .toList();
    }

    @Test
    void bothModesPassLint() {
        for (String values : List.of(DRIVER, CLUSTER)) {
            String report = Program.run(LIMIT, helm("lint", "--strict", values));
            assertTrue(report.contains("0 chart(s) failed"), report);
        }
    }

    @Test
    void thePlainManifestsAreCurrent() throws IOException {
        Program.run(LIMIT, MANIFESTS.resolve("generate").toString(), scratch.toString());
        List<Path> generated = manifests(scratch);
        assertEquals(manifests(MANIFESTS), generated);
        for (Path file : generated) {
            assertEquals(
                    Files.readString(scratch.resolve(file)),
                    Files.readString(MANIFESTS.resolve(file)),
                    file + " is stale: run ops/kubernetes/generate");
        }
    }

    private static List<Path> manifests(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.map(directory::relativize)
                    .filter(file -> file.toString().endsWith(".yaml") && !file.startsWith("chart"))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void theChartAndTheImageHaveTheProjectsVersion() throws IOException {
        JsonNode chart = parse(Files.readString(CHART.resolve("Chart.yaml"))).getFirst();
        String version = chart.get("appVersion").asString();
        assertEquals(version, chart.get("version").asString());
        assertTrue(
                Files.readString(Path.of("pom.xml"))
                        .contains("<version>" + version + "</version>\n  </parent>"),
                version);
        assertTrue(
                Files.readString(Path.of("image", "Containerfile"))
                        .contains("ARG VERSION=" + version + "\n"),
                version);
    }

    @Test
    void optionalObjectsAreInstalledOnlyWhereTheirApisExist() {
        String values = "--set=volumeAttributesClasses.slow.iops=500";
        Set<String> optional = kinds(render(CLUSTER, values, ALL_APIS));
        optional.removeAll(kinds(render(CLUSTER, values)));
        assertEquals(
                Set.of(
                        "VolumeSnapshotClass",
                        "VolumeGroupSnapshotClass",
                        "VolumeAttributesClass",
                        "ServiceMonitor",
                        "PrometheusRule"),
                optional);
    }

    @Test
    void allMetricsNeedTheTokenThatPrometheusSends() {
        List<JsonNode> objects = render(ALL_FEATURES, ALL_APIS);
        JsonNode sent = find(objects, "ServiceMonitor", "ashlar").findValue("credentials");
        JsonNode secret = find(objects, "Secret", sent.get("name").asString());
        assertTrue(secret.get("data").has(sent.get("key").asString()));
        List<JsonNode> serving =
                pods(objects).stream()
                        .map(pod -> pod.at("/containers/0"))
                        .filter(container -> container.toString().contains("--metrics="))
                        .toList();
        assertEquals(4, serving.size());
        for (JsonNode container : serving) {
            assertTrue(container.findValues("secretKeyRef").contains(sent), container::toString);
        }

        String unnamed = "--set=monitoring.tokenSecretName=";
        String trusted = render(CLUSTER, unnamed, "--set=trustedNetwork=true").toString();
        assertFalse(trusted.contains("ashlar-metrics"));
        String error = Program.runToFailure(LIMIT, helm("template", CLUSTER, unnamed));
        assertTrue(error.contains("Set monitoring.tokenSecretName"), error);
    }

    @Test
    void theRulesAreTheProjectsAlerts() throws IOException {
        JsonNode alerts = parse(Files.readString(Path.of("metrics", "alerts.yaml"))).getFirst();
        assertFalse(alerts.at("/groups/0/rules").isEmpty());
        assertEquals(
                alerts, find(render(CLUSTER, ALL_APIS), "PrometheusRule", "ashlar").get("spec"));
    }

    @Test
    void ashlarAcceptsTheOptionsOfEveryContainer() throws IOException {
        List<JsonNode> objects = render(ALL_FEATURES, ALL_APIS);
        JsonNode files = find(objects, "ConfigMap", "ashlar-server").get("data");
        Path options = scratch.resolve("pod.conf");
        Files.writeString(options, files.get("ashlar-server-2.conf").asString());
        assertEquals(
                List.of(
                        "name = second",
                        "zone = rack-2",
                        "device = /var/lib/ashlar/a",
                        "device = /var/lib/ashlar/b=500GiB"),
                Files.readAllLines(options));
        List<String> started = new ArrayList<>();
        for (JsonNode pod : pods(objects)) {
            JsonNode container = pod.at("/containers/0");
            String[] words =
                    Stream.concat(
                                    container
                                            .get("command")
                                            .valueStream()
                                            .dropWhile(word -> !word.asString().equals("ashlar"))
                                            .skip(1),
                                    container.get("args").valueStream())
                            .map(word ->
                                    word.asString()
                                            .replace("/etc/ashlar/servers", scratch.toString())
                                            .replace("$(POD_NAME)", "pod")
                                            .replace("$(POD_IP)", "127.0.0.1"))
                            .toArray(String[]::new);
            OptionsPage.ashlar().parseArgs(words);
            started.add(words[0]);
        }
        assertEquals(
                List.of("api", "csi", "csi", "csi-failover", "metadata", "runner", "server"),
                started.stream().sorted().toList());
    }

    @Test
    void everyContainerHasRequestsAndNoSecretIsWorldReadable() {
        List<JsonNode> pods = pods(render(ALL_FEATURES, ALL_APIS));
        List<JsonNode> secrets = new ArrayList<>();
        for (JsonNode pod : pods) {
            for (JsonNode container : pod.get("containers")) {
                JsonNode requests = container.at("/resources/requests");
                assertTrue(requests.has("cpu") && requests.has("memory"), container::toString);
            }
            JsonNode main = pod.at("/containers/0");
            assertTrue(main.has("startupProbe"), main::toString);
            secrets.addAll(pod.get("volumes").findValues("secret"));
        }
        // TLS for all seven, master keys for the servers, the controller and the API, the sidecar's
        // TLS, the API's certificate, and backup keys for the API, the controller and the runners.
        // For replication, the runners also get the master keys and the remotes' tokens.
        assertEquals(17, secrets.size());
        secrets.forEach(secret -> assertEquals(0440, secret.path("defaultMode").asInt()));
    }

    @Test
    void theApiIsOptionalAndServesHttpsWithinItsMemoryLimit() {
        assertFalse(render(CLUSTER).toString().contains("ashlar-api"));
        // 'helm upgrade --reuse-values' from an earlier chart has no such values.
        assertFalse(render(CLUSTER, "--set=api=null").toString().contains("ashlar-api"));

        List<JsonNode> objects = render(DRIVER, "--set=api.enabled=true,api.secretName=web");
        JsonNode pod = find(objects, "Deployment", "ashlar-api").at("/spec/template");
        JsonNode service = find(objects, "Service", "ashlar-api").get("spec");
        JsonNode container = pod.at("/spec/containers/0");
        assertEquals(pod.at("/metadata/labels/app"), service.at("/selector/app"));
        assertEquals(container.at("/ports/0/name"), service.at("/ports/0/targetPort"));
        assertEquals("web", pod.at("/spec/volumes/0/secret/secretName").asString());
        assertEquals("520Mi", container.at("/resources/limits/memory").asString());
        for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
            assertEquals("/healthz", container.at("/" + probe + "/httpGet/path").asString());
            assertEquals("HTTPS", container.at("/" + probe + "/httpGet/scheme").asString());
        }
    }

    @Test
    void aStoreStartsRunnersThatReachItAsTheControllerDoes() {
        assertFalse(
                render(CLUSTER, "--set=backup=null,runner=null").toString().contains("backup-"));
        String s3 =
                "--set=backup.store=s3://b/p,backup.keySecretName=key,backup.credentialsSecretName=s3";
        for (List<JsonNode> objects :
                List.of(render(DRIVER, s3, ALL_APIS), render(ALL_FEATURES, ALL_APIS))) {
            JsonNode runner =
                    find(objects, "Deployment", "ashlar-runner")
                            .at("/spec/template/spec/containers/0");
            JsonNode controller =
                    find(objects, "Deployment", "ashlar-controller")
                            .at("/spec/template/spec/containers/0");
            assertFalse(backupMounts(runner).isEmpty());
            assertEquals(backupMounts(runner), backupMounts(controller));
            for (JsonNode container : List.of(runner, controller)) {
                assertEquals("s3", container.at("/envFrom/1/secretRef/name").asString());
            }
            assertTrue(controller.at("/envFrom/1/secretRef/optional").asBoolean());
            assertEquals(
                    "metrics",
                    find(objects, "Service", "ashlar-runner").at("/spec/ports/0/name").asString());
            assertTrue(
                    find(objects, "ServiceMonitor", "ashlar").toString().contains("ashlar-runner"));
        }
        assertFalse(
                render(DRIVER, s3, "--set=runner.replicas=0").toString().contains("ashlar-runner"));
    }

    private static List<JsonNode> backupMounts(JsonNode container) {
        return container
                .get("volumeMounts")
                .valueStream()
                .filter(mount -> mount.get("name").asString().startsWith("backup-"))
                .toList();
    }

    @Test
    void attachingWithNvmeConfiguresTheNodesAndTheServers() {
        assertFalse(templates(render(CLUSTER)).toString().contains("nvme"));
        List<JsonNode> objects = render(CLUSTER, "--set=node.attach=nvme,node.nvmeAuth=dhchap");
        String node = find(objects, "DaemonSet", "ashlar-node").toString();
        assertTrue(node.contains("--attach=nvme") && node.contains("modprobe nvme-tcp "), node);
        String server = find(objects, "StatefulSet", "ashlar-server").toString();
        assertTrue(
                server.contains("\"--nvme=0.0.0.0:4420\",\"--advertise-nvme=$(POD_IP):4420\""),
                server);
    }

    @Test
    void nodesThatAuthenticateShareTheSealingKeyWithTheServers() {
        List<JsonNode> objects =
                render(
                        CLUSTER,
                        "--set=node.attach=nvme,node.nvmeAuth=tls",
                        "--set=tls.secretName=tls,tls.sealingKeySecretName=sealing");
        JsonNode node = find(objects, "DaemonSet", "ashlar-node");
        JsonNode server = find(objects, "StatefulSet", "ashlar-server");
        assertTrue(node.toString().contains("--nvme-auth=tls"));
        for (JsonNode each : List.of(node, server)) {
            assertEquals(
                    List.of("cert.pem", "key.pem", "ca.pem", "sealing.key"),
                    each.findValue("projected").findValuesAsString("path"));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    mode=cluster                              | --nbd-tls=mutual | '' | ''
                    tls.secretName=own                        | --nbd-tls=mutual | '' | ''
                    node.attach=nvme,node.nvmeAuth=tls        | --nvme-tls=required --nvme-require-auth=on --nbd-tls=mutual | '' | ''
                    node.attach=nvme,node.nvmeAuth=dhchap     | --nvme-tls=optional --nvme-require-auth=on --nbd-tls=mutual | '' | ''
                    share.trustedNetwork=true                 | --nbd-tls=mutual | '' | --trusted-network
                    trustedNetwork=true,tls.secretName=own    | --nbd-tls=optional --trusted-network | '' | --trusted-network
                    trustedNetwork=true,node.attach=nvme,tls.secretName= | --trusted-network | --trusted-network | --trusted-network
                    """)
    void aPortAdmitsAnonymousClientsOnlyWithConsent(
            String values, String server, String metadata, String controller) {
        List<JsonNode> objects = render(CLUSTER, "--set=" + values);

        assertEquals(server, accessOptions(find(objects, "StatefulSet", "ashlar-server")));
        assertEquals(metadata, accessOptions(find(objects, "StatefulSet", "ashlar-metadata")));
        assertEquals(controller, accessOptions(find(objects, "Deployment", "ashlar-controller")));
        assertEquals(
                metadata.isEmpty(),
                find(objects, "ConfigMap", "ashlar").get("data").has("ASHLAR_TLS"));
    }

    private static String accessOptions(JsonNode workload) {
        return words(workload.at("/spec/template/spec/containers/0/args")).stream()
                .filter(word -> word.matches("--(nbd-tls|nvme-tls|nvme-require-auth|trusted).*"))
                .collect(Collectors.joining(" "));
    }

    @Test
    void allPodsShareGeneratedCredentialsThatOutlastTheCluster() throws Exception {
        List<JsonNode> objects = render(CLUSTER, "--namespace=storage");
        JsonNode secret = find(objects, "Secret", "ashlar-credentials");
        for (JsonNode pod : pods(objects)) {
            JsonNode sources = pod.findValue("projected").get("sources");
            assertEquals(
                    Set.of("ashlar-credentials"), Set.copyOf(sources.findValuesAsString("name")));
            for (JsonNode item : sources.findParents("key")) {
                Files.write(
                        scratch.resolve(item.get("path").asString()),
                        secret.get("data").get(item.get("key").asString()).binaryValue());
                Files.setPosixFilePermissions(
                        scratch.resolve(item.get("path").asString()),
                        PosixFilePermissions.fromString("rw-------"));
            }
        }

        TlsFiles files = TlsFiles.in(scratch);
        X509Certificate own;
        try (InputStream pem = Files.newInputStream(scratch.resolve("cert.pem"))) {
            own =
                    (X509Certificate)
                            CertificateFactory.getInstance("X.509").generateCertificate(pem);
        }
        files.trustManager().checkClientTrusted(new X509Certificate[] {own}, "EC");
        assertEquals(
                List.of(
                        List.of(2, "ashlar-server"),
                        List.of(2, "*.ashlar-metadata.storage.svc.cluster.local")),
                List.copyOf(own.getSubjectAlternativeNames()));
        long later = Instant.now().plus(Duration.ofDays(49 * 365)).toEpochMilli();
        assertEquals(
                List.of(true, true),
                files.expiries().stream().map(each -> each.atMillis() > later).toList());
        assertTrue(SealingKey.in(scratch).isPresent());
        assertTrue(secret.get("immutable").asBoolean());
        assertNotEquals(
                secret.at("/data/tls.key"),
                find(render(CLUSTER), "Secret", "ashlar-credentials").at("/data/tls.key"));
    }

    @Test
    void addingAServerRestartsNoPod() {
        List<JsonNode> grown = render(CLUSTER, "--set=server.nodes={a,b,c,d}");
        assertEquals(4, find(grown, "StatefulSet", "ashlar-server").at("/spec/replicas").asInt());
        assertEquals(templates(render(CLUSTER)), templates(grown));
    }

    private static List<JsonNode> templates(List<JsonNode> objects) {
        return objects.stream().flatMap(object -> object.findValues("template").stream()).toList();
    }

    @Test
    void aServerSizesItselfByItsMemoryRequestIfItHasOne() {
        String withRequest = find(render(CLUSTER), "StatefulSet", "ashlar-server").toString();
        assertTrue(withRequest.contains("\"resource\":\"requests.memory\""), withRequest);

        List<JsonNode> without = render(CLUSTER, "--set=server.resources=null");
        assertFalse(without.toString().contains("ASHLAR_MEMORY_MIB"));
    }

    @Test
    void largeNumbersKeepTheirDigits() {
        JsonNode storageClass = find(render(ALL_FEATURES, ALL_APIS), "StorageClass", "ashlar");
        assertEquals("1000000", storageClass.at("/parameters/iops").stringValue());
    }

    @Test
    void groupSnapshotsAreEnabledOnlyWhereTheirApiExists() {
        String gate = "--feature-gates=CSIVolumeGroupSnapshot=true";
        JsonNode snapshotter =
                find(render(DRIVER, ALL_APIS), "Deployment", "ashlar-controller")
                        .at("/spec/template/spec/containers/4");
        assertEquals("snapshotter", snapshotter.get("name").asString());
        assertTrue(words(snapshotter.get("args")).contains(gate), snapshotter::toString);

        String apis =
                "--api-versions=snapshot.storage.k8s.io/v1/VolumeSnapshotClass,"
                        + "groupsnapshot.storage.k8s.io/v1beta2/VolumeGroupSnapshotClass";
        assertFalse(render(DRIVER, apis).toString().contains(gate));
    }

    private static List<String> words(JsonNode array) {
        return array.valueStream().map(JsonNode::asString).toList();
    }

    @Test
    void aNodePluginIsStartedWithTheZoneOfItsFirstServer() throws IOException {
        List<JsonNode> objects =
                render(ALL_FEATURES, ALL_APIS, "--set=server.nodes[1]=c,server.nodes[3]=b");
        for (var file : find(objects, "ConfigMap", "ashlar-zones").get("data").properties()) {
            Files.writeString(scratch.resolve(file.getKey()), file.getValue().asString());
        }
        JsonNode driver =
                find(objects, "DaemonSet", "ashlar-node").at("/spec/template/spec/containers/0");
        String script =
                driver.at("/command/2").asString().replace("/etc/ashlar/zones", scratch.toString());
        Map.of("a.example", "csi --zone=a.example\n", "b", "csi --zone=rack-2\n", "d", "csi\n")
                .forEach((node, started) ->
                        assertEquals(
                                started,
                                Program.run(
                                        LIMIT,
                                        "env",
                                        "NODE=" + node,
                                        "sh",
                                        "-ec",
                                        script,
                                        "sh",
                                        "echo",
                                        "csi")));
    }

    @Test
    void eachDaemonOfANodeHasABudgetOfItsOwnUnlessTheQuorumWouldBeLost() {
        assertEquals(
                List.of("1 of all ashlar-metadata", "1 of all ashlar-server"),
                budgets(render(CLUSTER, "--set=metadata.nodes={a,b,a}")));
        assertEquals(
                List.of(
                        "1 of [ashlar-metadata-0, ashlar-metadata-2, ashlar-metadata-3]",
                        "1 of [ashlar-metadata-1, ashlar-metadata-4]",
                        "1 of [ashlar-server-0, ashlar-server-1]",
                        "1 of [ashlar-server-2]"),
                budgets(render(ALL_FEATURES, ALL_APIS, "--set=metadata.nodes={a,a,b,c,b}")));
    }

    /** Describes how many of which pods each disruption budget allows to be evicted. */
    private static List<String> budgets(List<JsonNode> objects) {
        return objects.stream()
                .filter(object -> object.path("kind").asString().equals("PodDisruptionBudget"))
                .map(object -> budget(object.get("spec")))
                .sorted()
                .toList();
    }

    private static String budget(JsonNode spec) {
        List<String> pods = words(spec.at("/selector/matchExpressions/0/values"));
        return pods.isEmpty()
                ? spec.get("maxUnavailable")
                        + " of all "
                        + spec.at("/selector/matchLabels/app").asString()
                : (pods.size() - spec.get("minAvailable").asInt()) + " of " + pods;
    }

    @Test
    void theDaemonsMayUseHostPathsUnderSelinux() {
        // 'helm upgrade --reuse-values' from an earlier chart has no such value.
        Map.of("seLinuxOptions=null", "spc_t", "seLinuxOptions.type=super_t", "super_t")
                .forEach((value, type) -> {
                    List<JsonNode> objects = render(CLUSTER, "--set=" + value);
                    for (String name : List.of("ashlar-metadata", "ashlar-server")) {
                        JsonNode pod = find(objects, "StatefulSet", name).at("/spec/template/spec");
                        assertEquals(
                                type, pod.at("/securityContext/seLinuxOptions/type").asString());
                    }
                });
    }

    @Test
    void aDaemonTakesOnlyItsOwnDirectories() throws IOException {
        Program.requireRoot("only root can change an owner");
        Path host = scratch.resolve("host");
        for (String directory : List.of("a", "foreign", "lost+found")) {
            Files.createDirectories(host.resolve(directory));
        }
        Files.setPosixFilePermissions(host, PosixFilePermissions.fromString("rwx------"));
        Files.createSymbolicLink(host.resolve("failed"), Path.of("missing"));
        List<JsonNode> objects =
                render(ALL_FEATURES, ALL_APIS, "--set=server.nodes[2].devices={failed,a,b=9GiB}");
        JsonNode options =
                find(objects, "ConfigMap", "ashlar-server").at("/data/ashlar-server-2.conf");
        Files.writeString(
                scratch.resolve("pod.conf"),
                options.asString().replace("/var/lib/ashlar", host.toString()));
        for (String name : List.of("ashlar-metadata", "ashlar-server")) {
            String script =
                    find(objects, "StatefulSet", name)
                            .at("/spec/template/spec/initContainers/0/command/2")
                            .asString()
                            .replace("/var/lib/ashlar", host.toString())
                            .replace("/etc/ashlar/servers", scratch.toString());
            Program.run(LIMIT, "env", "POD_NAME=pod", "sh", "-ec", script);
        }

        String owned =
                Program.run(LIMIT, "find", host.toString(), "-uid", "10800", "-printf", "%P %m\\n");
        assertEquals(
                List.of("a 750", "b 750", "metadata 750", "server 750"),
                owned.lines().sorted().toList());
        assertEquals(
                "rwx-----x", PosixFilePermissions.toString(Files.getPosixFilePermissions(host)));
    }

    private static String notes(String... options) {
        String[] command =
                Program.concat(
                        List.of(
                                HELM.toString(),
                                "install",
                                "ashlar",
                                CHART.toString(),
                                METRICS_TOKEN,
                                "--dry-run=client"),
                        options);
        String printed = Program.run(LIMIT, command);
        return printed.substring(printed.indexOf("\nNOTES:"));
    }

    @Test
    void theNotesWarnThatTheKeysAreDeletedWithTheNamespace() {
        String notes =
                notes(
                        DRIVER,
                        "--namespace=storage",
                        "--set=masterKey.secretName=first,api.backupKeySecretName=second",
                        "--set=backup.store=s3://bucket,backup.keySecretName=third");
        for (String secret : List.of("first", "second", "third")) {
            assertTrue(notes.contains("namespace storage deletes the Secret " + secret), notes);
        }
    }

    @Test
    void theAdvisedMemoryOfTheApiExceedsItsHeapAndBuffers() throws IOException {
        String api =
                "--set=api.enabled=true,api.secretName=web,api.backupStores.a=s3://bucket,api.backupKeySecretName=key";
        String limit = "--set=api.resources.limits.memory=";
        int advised = number("limits.memory=(\\d+)Mi", notes(DRIVER, api, limit + "1.5G"));
        String launcher = Files.readString(Path.of("bin", "ashlar"));
        int heap =
                Math.max(
                        advised / 4,
                        number("size_backup_daemon\\(\\) \\{\\s+size_backups (\\d+)", launcher));
        int buffers = number("\n +api\\) .*MaxDirectMemorySize=(\\d+)m", launcher);
        int rest = 256; // an instance without backup stores or replication
        assertTrue(advised >= heap + buffers + rest, advised + " MiB");
        assertFalse(notes(DRIVER, api, limit + advised / 1024.0 + "Gi").contains("memory limit"));
    }

    private static int number(String pattern, String text) {
        MatchResult found =
                Pattern.compile(pattern)
                        .matcher(text)
                        .results()
                        .findFirst()
                        .orElseThrow(() -> new AssertionError("no " + pattern + " in " + text));
        return Integer.parseInt(found.group(1));
    }

    /** The schema writes a value's path with slashes, and the templates with dots. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    driver  | mode=all                                  | mode
                    driver  | mdoe=cluster                              | mdoe
                    driver  | metadata.addresses={m1}                   | metadata.addresses
                    driver  | metadata.addresses={m1:70000}             | metadata.addresses
                    driver  | server.nodes={a}                          | server.nodes
                    driver  | image.repository=ashlar:1                 | image.repository
                    driver  | node.attach=iscsi                         | node.attach
                    driver  | node.kubeletDir=var/lib                   | node.kubeletDir
                    driver  | node.resources.requests.memory=1GB        | requests.memory
                    driver  | storageClass.parameters.replicas=2        | replicas
                    driver  | storageClass.parameters.mirrors=0         | parameters.mirrors
                    driver  | storageClass.parameters.bandwidth=fast    | parameters.bandwidth
                    driver  | storageClass.parameters.minCopies=4       | parameters.minCopies
                    driver  | storageClass.parameters.encrypted=true    | masterKey.secretName
                    driver  | volumeAttributesClasses.a.encrypted=true  | encrypted
                    driver  | snapshotMetadata.enabled=true             | snapshotMetadata.secretName
                    driver  | backup.store=/var/backups                 | backup.store
                    driver  | backup.store=/mnt/backup                  | backup.volume
                    driver  | backup.keySecretName=key                  | backup.store
                    driver  | backup.store=main                         | tls.sealingKeySecretName
                    driver  | storageClass.parameters.backupEvery=1d    | backup.store
                    driver  | storageClass.parameters.snapshotEvery=1h  | snapshotKeep
                    driver  | storageClass.parameters.backupKeep=3      | needs backupEvery
                    driver  | node.trimEvery=daily                      | node.trimEvery
                    driver  | backup.store=s3://b,runner.resources.limits.memory=1Gi | 1280Mi
                    driver  | backup.store=s3://b,runner=null           | --reset-then-reuse-values
                    driver  | backup.store=s3://b                       | backup.keySecretName
                    cluster | tls.secretName=                           | without access to the cluster
                    cluster | node.attach=nvme                          | node.nvmeAuth
                    driver  | api.enabled=true,api.secretName=web,api.backupStores.a=s3://b,api.resources=null | api.backupKeySecretName
                    driver  | api.enabled=true                          | api.secretName
                    driver  | api.backupStores.a=/var/backups           | api.backupStores
                    none    | mode=driver                               | metadata.addresses
                    none    | mode=cluster,metadata.nodes={a}           | server.nodes
                    cluster | metadata.addresses={m1:10801}             | metadata.addresses
                    cluster | metadata.nodes={a,b}                      | metadata.nodes
                    cluster | server.nodes={a,b,a}                      | server.nodes[2]
                    cluster | server.nodes={a,b,10.0.0.3}               | server.nodes[2]
                    cluster | server.nodes={a,b}                        | parameters.mirrors
                    cluster | server.hostPath=/                         | server.hostPath
                    cluster | server.options.resync=1MiB                | resync
                    cluster | networkPolicy.enabled=true                | networkPolicy.nodeCIDRs
                    all     | api.resources.limits.memory=256Mi         | limits.memory=1536Mi
                    all     | api.resources.limits.memory=520Mi         | limits.memory=1536Mi
                    all     | server.hostNetwork=true                   | server.hostNetwork
                    all     | server.nodes[2].path=/var/lib/ashlar/server-b | server.nodes[2]
                    all     | server.nodes[2].devices={../etc}          | server.nodes.2.devices
                    all     | mode=cluster                              | SnapshotMetadataService
                    """)
    void aWrongValueIsRefusedByName(String base, String wrong, String named) {
        String valid =
                switch (base) {
                    case "driver" -> DRIVER;
                    case "cluster" -> CLUSTER;
                    case "all" -> ALL_FEATURES;
                    default -> "--set=mode=driver";
                };
        String error = Program.runToFailure(LIMIT, helm("template", valid, "--set=" + wrong));
        assertTrue(error.replace('/', '.').contains(named), error);
    }

    @Test
    void theSidecarOfCsiAddonsMayReadOnlyTheSecretOfTheManualsClass() throws IOException {
        String page = Files.readString(Path.of("docs", "protect/replication.md"));
        int start = page.indexOf("apiVersion: replication.storage");
        JsonNode parameters =
                parse(page.substring(start, page.indexOf("```", start)))
                        .getFirst()
                        .at("/spec/parameters");
        String key = "replication.storage.openshift.io/replication-secret-";
        String name = parameters.path(key + "name").asString();

        List<JsonNode> objects = render(ALL_FEATURES, ALL_APIS, "--namespace=ashlar");

        assertEquals(
                parameters.get(key + "namespace"),
                find(objects, "Secret", name).at("/metadata/namespace"));
        assertEquals(
                parse(
                        "{apiGroups: [''], resources: [secrets], resourceNames: [%s], verbs: [get]}"
                                .formatted(name)),
                find(objects, "Role", "ashlar-controller").findParents("resources").stream()
                        .filter(rule -> rule.toString().contains("secrets"))
                        .toList());
    }

    @Test
    void theNotesCompleteTheStorageProfileOfCdi() {
        String notes = notes(DRIVER);
        Matcher patch = Pattern.compile("patch storageprofile ashlar .*'(.*)'").matcher(notes);
        assertTrue(patch.find(), notes);
        assertEquals(
                parse("{accessModes: [ReadWriteMany], volumeMode: Block}").getFirst(),
                parse(patch.group(1)).getFirst().at("/spec/claimPropertySets/0"));
    }
}
