package io.ashlar.dataplane.server.attach;

import io.ashlar.common.id.PublicationNqn;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.metadata.model.PublishedSubsystem;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Ends the attachments of NVMe hosts to snapshots that were unpublished or deleted, or whose
 * publication now requires authentication. A volume's coordinator does this for the volume, but
 * snapshots are read without one. Thread-safe.
 */
public final class SnapshotAttachments {

    /** The interval of {@link #poll}. */
    public static final Duration INTERVAL = Duration.ofSeconds(2);

    private final Function<String, List<PublishedSubsystem>> published;
    private final Set<Attachment> attachments = ConcurrentHashMap.newKeySet();

    /** Creates an instance. {@code published} reads what is published to a host, and may throw. */
    SnapshotAttachments(Function<String, List<PublishedSubsystem>> published) {
        this.published = published;
    }

    /** Returns an attachment that is lost when the publication ends. Runs on its loop. */
    AttachedVolume watch(
            PublicationNqn subsystem, String host, boolean authenticated, AttachedVolume snapshot) {
        Attachment attachment = new Attachment(subsystem, host, authenticated, snapshot);
        snapshot.onLost(attachment::lose);
        attachments.add(attachment);
        return attachment;
    }

    /** Sends one query for each host that has attached a snapshot. */
    public void poll() {
        // The attachments are listed first, so each answer is newer than their publications.
        Map<String, List<Attachment>> byHost =
                attachments.stream().collect(Collectors.groupingBy(attachment -> attachment.host));
        byHost.forEach((host, ofHost) -> {
            Map<PublicationNqn, Boolean> required =
                    published.apply(host).stream()
                            .collect(
                                    Collectors.toMap(
                                            PublishedSubsystem::nqn,
                                            PublishedSubsystem::requiresAuthentication));
            for (Attachment attachment : ofHost) {
                Boolean now = required.get(attachment.subsystem);
                if (now == null || (now && !attachment.authenticated)) {
                    attachment.loop().execute(attachment::lose);
                }
            }
        });
    }

    private final class Attachment extends ReadOnlyVolume {

        private final PublicationNqn subsystem;
        private final String host;

        /** Whether the publication required authentication when this was attached. */
        private final boolean authenticated;

        private Optional<Runnable> onLost = Optional.empty();

        Attachment(
                PublicationNqn subsystem,
                String host,
                boolean authenticated,
                AttachedVolume snapshot) {
            super(snapshot);
            this.subsystem = subsystem;
            this.host = host;
            this.authenticated = authenticated;
        }

        /** Does nothing if the front end has no callback yet; the next poll calls it again. */
        void lose() {
            Optional<Runnable> action = onLost;
            onLost = Optional.empty();
            action.ifPresent(Runnable::run);
        }

        @Override
        public void onLost(Runnable action) {
            onLost = Optional.of(action);
        }

        @Override
        public void detach() {
            attachments.remove(this);
            onLost = Optional.empty();
            super.detach();
        }
    }
}
