package io.ashlar.ops.host;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.nvme.auth.HostKey;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.HostKeyPages;
import io.ashlar.metadata.model.HostKeyRow;
import io.ashlar.ops.cluster.ClusterAccess;
import java.util.List;
import java.util.Optional;

/**
 * Manages the keys of NVMe hosts. Keys are generated and decrypted here, so the metadata group sees
 * them only sealed. Creating and rotating can be repeated, and then return the same key.
 */
public record NvmeHostKeys(ClusterAccess cluster) {

    /** Gives a host a key, unless it has one. */
    public HostKeyRow create(String host, String prefix) {
        cluster.submit(new Command.CreateHostKey(host, prefix, generate(host)), Answer.Done.class);
        return get(host);
    }

    /** Gives a host a new key. The old one works until {@link #confirm}. */
    public HostKeyRow rotate(String host) {
        cluster.submit(
                new Command.RotateHostKey(get(host).host(), generate(host)), Answer.Done.class);
        return get(host);
    }

    /** Makes the row's newest key the host's only way to connect. */
    public void confirm(HostKeyRow row, boolean force) {
        cluster.submit(
                new Command.ConfirmHostKey(row.host(), row.sealed(), force), Answer.Done.class);
    }

    public void remove(String host, boolean force) {
        cluster.submit(new Command.RemoveHostKey(host, force), Answer.Done.class);
    }

    public List<HostKeyRow> list() {
        return new HostKeyPages(cluster).all().rows();
    }

    public Optional<HostKeyRow> find(String host) {
        return new HostKeyPages(cluster).find(host);
    }

    public HostKeyRow get(String host) {
        return find(host)
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND, "NVMe host " + host + " has no key"));
    }

    /** Decrypts the row's newest key, and adds the servers' addresses. */
    public HostKeyFile file(HostKeyRow row) {
        SealingKey sealing = HostKey.sealingKey(cluster.tls().map(TlsFiles::directory));
        HostKey key = HostKey.unseal(sealing, row.host(), row.sealed());
        List<String> servers =
                cluster.listServers().servers().stream()
                        .flatMap(server -> server.nvme().stream())
                        .map(port -> port.address().toString())
                        .toList();
        return new HostKeyFile(
                row.host(), HostKeysReport.stateOf(row), servers, key.tls().text(), key.secret());
    }

    private String generate(String host) {
        return HostKey.generate().seal(cluster.verifiedSealingKey(), host);
    }
}
