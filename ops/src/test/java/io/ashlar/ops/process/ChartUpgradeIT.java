package io.ashlar.ops.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.ProcessRole;
import io.ashlar.common.crypt.Sha256;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * Tests the chart's checks against what a cluster already has, with the real {@code helm} and a
 * fake API server.
 */
@Tag("long")
class ChartUpgradeIT {

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Path HELM = Path.of("target", "kubernetes-tools", "bin", "helm");
    private static final String UPGRADE = "--is-upgrade";

    /** One metadata peer and five servers, all ready, with a master key and TLS. */
    private static final String RUNNING =
            """
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: ashlar}
            data:
              ASHLAR_METADATA: ashlar-metadata-0.ashlar-metadata.ashlar.svc.cluster.local:10801
              ASHLAR_TLS: /etc/ashlar/tls
            ---
            apiVersion: v1
            kind: Secret
            metadata: {name: ashlar-credentials}
            data: {tls.key: a2VwdA==}
            ---
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: ashlar-metadata}
            spec:
              replicas: 1
              template:
                spec:
                  volumes:
                    - name: tls
                      projected:
                        sources: [secret: {name: ashlar-credentials}, secret: {name: ashlar-credentials}]
            status: {readyReplicas: 1}
            ---
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: ashlar-server}
            spec:
              replicas: 5
              template: {spec: {volumes: [{name: master-key, secret: {secretName: keys}}]}}
            status: {readyReplicas: 5}
            """;

    /** The classes as the latest release installs them. */
    private static final String CLASSES =
            """
            apiVersion: storage.k8s.io/v1
            kind: StorageClass
            metadata: {name: ashlar}
            provisioner: csi.ashlar.io
            parameters: {csi.storage.k8s.io/fstype: ext4, mirrors: "3"}
            reclaimPolicy: Delete
            volumeBindingMode: Immediate
            ---
            apiVersion: storage.k8s.io/v1
            kind: VolumeAttributesClass
            metadata: {name: slow}
            driverName: csi.ashlar.io
            parameters: {iops: "500"}
            ---
            apiVersion: groupsnapshot.storage.k8s.io/v1
            kind: VolumeGroupSnapshotClass
            metadata: {name: ashlar}
            driver: csi.ashlar.io
            deletionPolicy: Delete
            """;

    private static final String DELETED = "deletionTimestamp: '2026-01-01T00:00:00Z'";

    private final FakeApiServer api;

    @TempDir Path scratch;

    ChartUpgradeIT() throws IOException {
        api = new FakeApiServer();
    }

    @BeforeEach
    void requireHelm() {
        Program.requireFile(HELM, "run ops/testing/run kubernetes --fetch");
    }

    @AfterEach
    void stop() {
        api.close();
    }

    private String[] helm(String command, String... options) throws IOException {
        Stream<String> common =
                Stream.of(
                        "env",
                        "KUBECACHEDIR=" + scratch,
                        HELM.toString(),
                        command,
                        "ashlar",
                        "kubernetes/chart",
                        "--dry-run=server",
                        "--disable-openapi-validation",
                        "--take-ownership",
                        "--qps=1000",
                        "--kubeconfig=" + api.writeConfig(scratch),
                        "--namespace=ashlar",
                        "--set=mode=cluster,metadata.nodes={a},server.nodes={a,b,c,d,e}",
                        "--set=masterKey.secretName=keys,volumeAttributesClasses.slow.iops=500");
        return Stream.concat(common, Stream.of(options)).toArray(String[]::new);
    }

    private List<JsonNode> render(String... options) throws IOException {
        return ChartIT.parse(Program.run(LIMIT, helm("template", options)));
    }

    private void assertRefused(String reason, String... options) throws IOException {
        String error = Program.runToFailure(LIMIT, helm("template", options));
        assertTrue(error.contains(reason), error);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    server.nodes={a,b,c}                   | would stop several of the 5 servers
                    metadata.nodes={a,b,c}                 | the chart cannot change that number
                    trustedNetwork=true                    | set tls.secretName=ashlar-credentials
                    tls.secretName=own                     | set tls.sealingKeySecretName=ashlar-credentials
                    clusterDomain=other.test               | clusterDomain cannot change
                    masterKey.secretName=                  | masterKey.secretName cannot be cleared
                    storageClass.parameters.mirrors=2      | kubectl delete storageclass ashlar
                    storageClass.parameters.iops=100       | 'parameters' of the StorageClass
                    storageClass.parameters.mirrors=null   | 'parameters' of the StorageClass
                    storageClass.fsType=xfs                | 'parameters' of the StorageClass
                    storageClass.reclaimPolicy=Retain      | 'reclaimPolicy' of the StorageClass
                    storageClass.volumeBindingMode=WaitForFirstConsumer | 'volumeBindingMode' of
                    volumeAttributesClasses.slow.iops=600  | add a class with another name
                    snapshotClass.deletionPolicy=Retain    | of the VolumeGroupSnapshotClass ashlar
                    """)
    void aHarmfulChangeIsRefused(String change, String reason) throws IOException {
        api.put(RUNNING);
        api.put(CLASSES);
        assertRefused(reason, UPGRADE, "--set=" + change);
    }

    @ParameterizedTest
    @CsvSource({"'', backup-key", "--backup-key=/etc/ashlar/backup/backup.key, ''"})
    void aBackupKeyIsAddedOrRemovedOnlyWithANewStore(String oldArgument, String newKey)
            throws IOException {
        api.put(RUNNING);
        api.put(
                """
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: ashlar-controller}
                spec: {template: {spec: {containers: [{}, {args: ["--backup-store=s3://old", "%s"]}]}}}
                """
                        .formatted(oldArgument));
        String key = "--set=backup.unencrypted=true,backup.keySecretName=" + newKey;

        assertRefused("a store that is in use", UPGRADE, key, "--set=backup.store=s3://old/");
        render(UPGRADE, key, "--set=backup.store=s3://new");
    }

    @Test
    void anInstallationGeneratesCredentialsAndRequiresThem() throws IOException {
        List<JsonNode> objects = render();

        assertTrue(
                ChartIT.find(objects, "Secret", "ashlar-credentials").get("data").has("tls.key"));
        assertTrue(objects.toString().contains("--nbd-tls=mutual"));
        assertFalse(objects.toString().contains("--trusted-network"));
    }

    @Test
    void theNodePluginsGetOnlyACertificateWithTheirRole() throws Exception {
        List<JsonNode> objects = render();
        JsonNode own = ChartIT.find(objects, "Secret", "ashlar-node-credentials").get("data");
        X509Certificate certificate = certificate(own.get("tls.crt"));
        certificate.verify(
                certificate(
                                ChartIT.find(objects, "Secret", "ashlar-credentials")
                                        .at("/data/ca.crt"))
                        .getPublicKey());
        assertEquals(Optional.of(ProcessRole.CSI_NODE), ProcessRole.of(certificate));
        String plugins = ChartIT.find(objects, "DaemonSet", "ashlar-node").toString();
        assertTrue(
                plugins.contains("ashlar-node-credentials")
                        && !plugins.contains("ashlar-credentials"),
                plugins);

        // The key of an earlier installation's CA is gone.
        api.put(RUNNING);
        assertFalse(render(UPGRADE).toString().contains("ashlar-node-credentials"));
    }

    private static X509Certificate certificate(JsonNode pem) throws CertificateException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(pem.binaryValue()));
    }

    @Test
    void anUpgradeKeepsTheGeneratedCredentials() throws IOException {
        api.put(RUNNING.replace("metadata: {name: ashlar-credentials}", "metadata: {name: other}"));
        assertRefused("the Secret ashlar-credentials is missing", UPGRADE);

        api.put(RUNNING);
        assertEquals(
                ChartIT.parse("{tls.key: a2VwdA==}").getFirst(),
                ChartIT.find(render(UPGRADE), "Secret", "ashlar-credentials").get("data"));
    }

    /** Its servers serve volumes even while no metadata peer is ready. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aReleaseWithoutTlsIsUpgradedOnlyWithConsent(int readyPeers) throws IOException {
        api.put(RUNNING.replace("ASHLAR_TLS", "OTHER"));
        putPeers("", readyPeers);

        assertRefused("set trustedNetwork=true", UPGRADE);
        assertFalse(render(UPGRADE, "--set=trustedNetwork=true").toString().contains("ASHLAR_TLS"));
    }

    @Test
    void aReleaseWithItsOwnCertificateKeepsIt() throws IOException {
        api.put(RUNNING);
        putPeers("{name: tls, secret: {secretName: own}}", 1);

        assertRefused("set tls.secretName=own", UPGRADE);
        assertFalse(
                render(UPGRADE, "--set=tls.secretName=own")
                        .toString()
                        .contains("ashlar-credentials"));
    }

    private void putPeers(String volumes, int ready) {
        api.put(
                """
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: ashlar-metadata}
                spec: {replicas: 1, template: {spec: {volumes: [%s]}}}
                status: {readyReplicas: %s}
                """
                        .formatted(volumes, ready));
    }

    @Test
    void serversRequireNvmeAuthenticationOnlyAfterTheNodesUseIt() throws IOException {
        String plugins =
                """
                apiVersion: apps/v1
                kind: DaemonSet
                metadata: {name: ashlar-node}
                spec: {template: {spec: {containers: [{args: [--attach=nvme, %s]}, {}]}}}
                """;
        String wanted = "--set=node.attach=nvme,node.nvmeAuth=tls";
        String consent = "trustedNetwork=true,tls.secretName=ashlar-credentials";
        api.put(RUNNING);
        api.put(plugins.formatted(""));

        assertRefused("First upgrade with " + consent, UPGRADE, wanted);
        render(UPGRADE, wanted, "--set=" + consent);
        api.put(plugins.formatted("--nvme-auth=tls"));
        render(UPGRADE, wanted);
    }

    @Test
    void existingSharedFileSystemsNeedConsent() throws IOException {
        String volume =
                """
                apiVersion: v1
                kind: PersistentVolume
                metadata: {name: shared}
                spec: {accessModes: [ReadWriteMany], volumeMode: %s, csi: {driver: csi.ashlar.io}}
                """;
        api.put(RUNNING);
        api.put(volume.formatted("Block"));
        render(UPGRADE);

        api.put(volume.formatted("Filesystem"));
        assertRefused("set share.trustedNetwork=true", UPGRADE);
        render(UPGRADE, "--set=share.trustedNetwork=true");
    }

    @Test
    void whatKubernetesCanChangeInAClassIsAccepted() throws IOException {
        api.put(RUNNING);
        api.put(CLASSES);
        List<JsonNode> objects =
                render(
                        UPGRADE,
                        "--set=storageClass.default=true,storageClass.mountOptions={noatime}",
                        "--set=volumeAttributesClasses.fast.iops=9000");
        assertTrue(ChartIT.find(objects, "StorageClass", "ashlar").has("mountOptions"));
    }

    @Test
    void anInstallationWaitsForTheVolumesOfTheUninstalledRelease() throws IOException {
        putVolume(DELETED);
        putClaim("");
        assertRefused("is still being deleted: wait");
        render(UPGRADE); // its daemon still uses it

        putClaim(DELETED);
        assertRefused("is still being deleted: wait", UPGRADE);
    }

    @Test
    void anInstallationRefusesTheVolumesOfADeletedNamespace() throws IOException {
        putVolume("");
        assertRefused("kubectl delete pv --selector");
    }

    @Test
    void anInstallationWaitsForThePodsOfTheUninstalledRelease() throws IOException {
        String pod = "{apiVersion: v1, kind: Pod, metadata: {name: %s, labels: {%s}, %s}}";
        api.put(pod.formatted("foreign", "app: web", DELETED));
        api.put(pod.formatted("old", "app.kubernetes.io/name: ashlar", DELETED));
        assertRefused("the pod old of an earlier release is still terminating: wait");
    }

    private void putVolume(String metadata) {
        String digest = Sha256.hex("b:/var/lib/ashlar/server-b".getBytes(UTF_8));
        api.put(
                """
                apiVersion: v1
                kind: PersistentVolume
                metadata: {name: ashlar-server-1-%s, %s}
                spec: {claimRef: {uid: first}}
                """
                        .formatted(digest.substring(0, 8), metadata));
    }

    private void putClaim(String metadata) {
        api.put(
                """
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata: {name: data-ashlar-server-1, uid: first, %s}
                """
                        .formatted(metadata));
    }

    /** The kubelet would not register a plugin whose zone differs from the node's label. */
    @Test
    void aNodeKeepsItsZoneLabelAndTheNotesSayHowToCorrectIt() throws IOException {
        String topology = "--set=topology.enabled=true";
        Stream.of("a", "c", "d", "e", "new").forEach(node -> putNode(node, ""));
        putNode("b", "topology.csi.ashlar.io/zone: none");
        putNode("diskless", "topology.csi.ashlar.io/zone: a");
        List<JsonNode> stale = render(topology);
        assertEquals(
                ChartIT.parse(
                                "{a.example: a, b.example: none, c.example: c, d.example: d,"
                                        + " e.example: e, diskless.example: a}")
                        .getFirst(),
                ChartIT.find(stale, "ConfigMap", "ashlar-zones").get("data"));
        String notes = Program.run(LIMIT, helm("install", topology));
        assertTrue(
                notes.contains("label --overwrite node b.example topology.csi.ashlar.io/zone=b\n"),
                notes);
        assertFalse(notes.contains("node a.example"), notes);

        putNode("b", "topology.csi.ashlar.io/zone: b");
        assertNotEquals(
                ChartIT.find(stale, "DaemonSet", "ashlar-node"),
                ChartIT.find(render(topology), "DaemonSet", "ashlar-node"),
                "the plugins restart");
    }

    private void putNode(String hostname, String label) {
        api.put(
                """
                apiVersion: v1
                kind: Node
                metadata: {name: %s.example, labels: {kubernetes.io/hostname: %s, %s}}
                """
                        .formatted(hostname, hostname, label));
    }
}
