package io.ashlar.ops.kubernetes.cli;

import static io.ashlar.common.error.StorageException.invalid;

import io.ashlar.common.error.Reason;
import io.ashlar.ops.kubernetes.client.Api;
import io.ashlar.ops.kubernetes.client.HttpApi;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * The Kubernetes service account of the pod in which a command runs.
 *
 * @param directory has the files {@code token}, {@code ca.crt} and {@code namespace}
 */
record ServiceAccount(Path directory) {

    Api server(Map<String, String> environment) {
        return new HttpApi(address(environment), directory);
    }

    String namespace() {
        Path file = directory.resolve("namespace");
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            throw invalid("--service-account: cannot read %s: %s".formatted(file, Reason.of(e)));
        }
    }

    private static URI address(Map<String, String> environment) {
        String host = environment.getOrDefault("KUBERNETES_SERVICE_HOST", "");
        String port = environment.getOrDefault("KUBERNETES_SERVICE_PORT", "");
        try {
            return new URI("https", null, host, Integer.parseInt(port), null, null, null);
        } catch (URISyntaxException | NumberFormatException _) {
            throw invalid(
                    "--service-account needs the API server's address in KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT, as in a pod");
        }
    }
}
