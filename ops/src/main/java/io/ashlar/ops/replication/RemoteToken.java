package io.ashlar.ops.replication;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.SealedSecret;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.RemoteSettings;
import io.ashlar.ops.apiclient.TokenFile;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The token of a remote. {@link RemoteSettings#tokenFile} is either an absolute path on the
 * runners, or the token itself, encrypted with the cluster's sealing key.
 */
public final class RemoteToken {
    private RemoteToken() {}

    /** Returns the setting that holds a token in the tables. */
    public static String seal(String remote, String secret, Optional<TlsFiles> tls) {
        return RemoteSettings.SEALED + key(tls).seal(subject(remote), secret);
    }

    /** Returns the source of a remote's token. A file is read for each request. */
    static Supplier<String> source(RemoteRow remote, Supplier<Optional<TlsFiles>> tls) {
        String setting = remote.settings().tokenFile();
        if (!remote.settings().hasSealedToken()) {
            return () -> TokenFile.read(Path.of(setting));
        }
        Map<String, String> unsealed = new ConcurrentHashMap<>(); // the key may come from a script
        return () ->
                unsealed.computeIfAbsent(
                        setting,
                        _ ->
                                key(tls.get())
                                        .unseal(
                                                subject(remote.name()),
                                                setting.substring(RemoteSettings.SEALED.length())));
    }

    private static String subject(String remote) {
        return SealedSecret.Kind.REMOTE.subject(remote);
    }

    private static SealingKey key(Optional<TlsFiles> tls) {
        return tls.flatMap(files -> SealingKey.in(files.directory()))
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.INVALID,
                                "a token in the cluster's tables needs %s in the TLS directory: add it, or use --token-file"
                                        .formatted(SealingKey.FILE)));
    }
}
