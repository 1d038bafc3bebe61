package io.ashlar.ops.replication;

import static io.ashlar.common.error.StorageException.require;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.config.PinnedAuthority;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.Utf8;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.RemoteSettings;
import io.ashlar.metadata.model.replication.ReplicationSettings;
import io.ashlar.ops.apiclient.ApiConnection;
import java.util.List;
import java.util.Optional;

/** The settings of a remote that a user has given. The others stay unchanged. */
public record RemoteChange(
        @JsonPropertyDescription("The addresses of its API instances.") Optional<List<String>> urls,
        @JsonPropertyDescription("The file on the runners with the token that it has issued.")
                Optional<String> tokenFile,
        @JsonPropertyDescription("The file on the runners with its certificate authority.")
                Optional<String> caFile,
        @JsonPropertyDescription(
                        "The file on the runners with the master key for encrypted replicas.")
                Optional<String> masterKeyFile,
        @JsonPropertyDescription("The limit on the data that is pulled; 0 for none.")
                Optional<Long> bytesPerSecond,
        @JsonPropertyDescription("The mirrors of a new replica; 0 for as many as its primary has.")
                Optional<Integer> mirrors,
        @JsonPropertyDescription("The points that a new replica retains.") Optional<Integer> keep) {

    private static final int MAX_URLS = 8;
    private static final int MAX_TEXT = 1024;
    private static final long MIN_RATE = 64 << 10;

    /** The settings of a remote that has not been added. */
    static final RemoteSettings UNSET =
            new RemoteSettings(List.of(), "", "", "", 0, 0, ReplicationSettings.DEFAULT.keep());

    /** Adds or changes a remote. */
    public void apply(MetadataClient metadata, String name) {
        apply(metadata, name, Optional.empty());
    }

    /** Also sets a token from {@link RemoteToken#seal}, if one is given. */
    public void apply(MetadataClient metadata, String name, Optional<String> sealedToken) {
        RemoteSettings old =
                new ReplicationGroups(metadata).remote(name).map(RemoteRow::settings).orElse(UNSET);
        RemoteSettings next =
                new RemoteSettings(
                        urls.orElse(old.urls()).stream()
                                .map(url -> ApiConnection.url("a remote", url))
                                .toList(),
                        sealedToken
                                .or(() -> tokenFile.map(RemoteChange::file))
                                .orElse(old.tokenFile()),
                        authority(caFile.orElse(old.caFile())),
                        file(masterKeyFile.orElse(old.masterKeyFile())),
                        bytesPerSecond.orElse(old.bytesPerSecond()),
                        mirrors.orElse(old.mirrors()),
                        keep.orElse(old.keep()));
        require(
                !next.urls().isEmpty()
                        && next.urls().size() <= MAX_URLS
                        && !next.tokenFile().isEmpty(),
                "a remote needs 1 to " + MAX_URLS + " URLs and a token file");
        require(
                next.bytesPerSecond() == 0 || next.bytesPerSecond() >= MIN_RATE,
                "the bandwidth must be at least 64KiB, or 0 for no limit");
        require(
                next.mirrors() >= 0 && next.mirrors() <= VolumePolicy.MAX_MIRRORS,
                "a replica has at most " + VolumePolicy.MAX_MIRRORS + " mirrors");
        require(
                next.keep() >= 1 && next.keep() <= ReplicationSettings.MAX_KEEP,
                "1 to " + ReplicationSettings.MAX_KEEP + " points can be kept");
        metadata.submit(new Command.SetRemote(name, next), Answer.Done.class);
    }

    private static String authority(String text) {
        return text.startsWith(PinnedAuthority.PREFIX) ? PinnedAuthority.parse(text) : file(text);
    }

    private static String file(String path) {
        require(
                path.isEmpty()
                        || (path.startsWith("/")
                                && path.length() <= MAX_TEXT
                                && Utf8.isOneLine(path)),
                "the files of a remote need absolute paths");
        return path;
    }
}
