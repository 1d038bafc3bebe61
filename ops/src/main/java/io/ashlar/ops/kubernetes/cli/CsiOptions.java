package io.ashlar.ops.kubernetes.cli;

import static io.ashlar.common.error.StorageException.invalid;

import io.ashlar.common.config.Period;
import io.ashlar.common.error.Reason;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.NamedStores;
import io.ashlar.ops.backup.store.StoreLocation;
import io.ashlar.ops.cli.config.TrustedNetworkOption;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.kubernetes.Driver.Mode;
import io.ashlar.ops.kubernetes.DriverOptions;
import io.ashlar.ops.kubernetes.node.NodeKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.node.ObjectNode;

/** The options of {@code ashlar csi} for claims, backups, shares, trims and host keys. */
final class CsiOptions {

    @Option(
            names = "--service-account",
            paramLabel = "DIR",
            description =
                    "The directory with the pod's Kubernetes token and ca.crt. With it, the controller restores claims from backups, labels the volumes of existing claims, and reports failed backups as events.")
    private Optional<Path> account = Optional.empty();

    @Option(
            names = "--backup-store",
            paramLabel = "STORE",
            description =
                    "The backup store of storage classes that name none: the name of a store, a directory, or s3://BUCKET/PREFIX.")
    private Optional<String> store = Optional.empty();

    @Option(
            names = "--backup-key",
            paramLabel = "FILE",
            description =
                    "The key file of the backup stores. The runners need it at the same path.")
    private Optional<Path> key = Optional.empty();

    @Option(
            names = "--allow-restore",
            paramLabel = "FROM:TO",
            description =
                    "Lets claims in the namespace TO restore the backups of the namespace FROM. It can be repeated.")
    private List<String> allowed = new ArrayList<>();

    @Option(
            names = "--trim-every",
            paramLabel = "PERIOD",
            description =
                    "Trims this node's writable file systems at this interval, for example 1d (default: never).")
    private Optional<Period> trimEvery = Optional.empty();

    @Option(
            names = "--nvme-auth",
            paramLabel = "off|dhchap|tls",
            description =
                    "How '--attach nvme' proves this node's host key; only tls encrypts. It needs the cluster's sealing key (default: off).")
    private NodeKey.Mode nvmeAuth = NodeKey.Mode.OFF;

    @Option(
            names = "--share-template",
            paramLabel = "FILE",
            description =
                    "The pod template of the NFS servers, as JSON. With it, the controller serves ReadWriteMany file systems. It needs --service-account and --trusted-network.")
    private Optional<Path> shareTemplate = Optional.empty();

    @Mixin private final TrustedNetworkOption network = new TrustedNetworkOption();

    DriverOptions resolve(Mode mode, Map<String, String> environment) {
        if (shareTemplate.isPresent() && account.isEmpty()) {
            throw invalid("--share-template needs --service-account");
        }
        if (store.isEmpty() && (key.isPresent() || !allowed.isEmpty())) {
            throw invalid("--backup-key and --allow-restore need --backup-store");
        }
        if (mode == Mode.NODE && (store.isPresent() || account.isPresent())) {
            throw invalid("--backup-store and --service-account need the controller service");
        }
        if (mode == Mode.CONTROLLER && trimEvery.isPresent()) {
            throw invalid("--trim-every needs the node service");
        }
        for (String pair : allowed) {
            if (!pair.matches("[a-z0-9-]+:[a-z0-9-]+")) {
                throw invalid("--allow-restore '" + pair + "' is not NAMESPACE:NAMESPACE");
            }
        }
        return new DriverOptions(
                account.map(directory -> new ServiceAccount(directory).server(environment)),
                store.map(location ->
                        new BackupStoreAccess(
                                key.isEmpty() && NamedStores.isName(location)
                                        ? location
                                        : StoreLocation.of(location),
                                key)),
                Set.copyOf(allowed),
                DriverOptions.RESTORE_WAIT,
                trimEvery,
                nvmeAuth,
                shareTemplate.map(file ->
                        new DriverOptions.ShareOptions(
                                new ServiceAccount(account.orElseThrow()).namespace(),
                                podTemplate(file),
                                network.trusted)));
    }

    private static ObjectNode podTemplate(Path file) {
        try {
            if (Json.MAPPER.readTree(Files.readAllBytes(file)) instanceof ObjectNode template
                    && template.at("/spec/containers").isArray()) {
                return template;
            }
        } catch (IOException | JacksonException e) {
            throw invalid(
                    "--share-template: cannot read %s as JSON: %s".formatted(file, Reason.of(e)));
        }
        throw invalid("--share-template: %s has no spec.containers".formatted(file));
    }
}
