package io.ashlar.ops.tables;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.crypt.Sha256;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.server.ServerIdentity;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.Roster;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.log.DeviceInspector;
import io.ashlar.ops.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Creates the description of a stopped server by reading its directory and devices, for {@code
 * ashlar device describe}. It also writes and reads the description files.
 */
public final class Survey {

    private Survey() {}

    /**
     * Describes a server and its devices.
     *
     * @param server the server's directory
     * @throws StorageException {@code NOT_FOUND} if that is not a server's directory, {@code
     *     IN_USE} if a device is in use, and as {@link DeviceInspector#open}
     */
    public static ServerWords of(Path server, List<Path> devices) {
        ServerIdentity identity = ServerIdentity.read(server);
        return new ServerWords(
                ServerWords.FORMAT,
                System.currentTimeMillis(),
                identity.server().name(),
                identity.identity(),
                identity.cluster().value(),
                devices.stream().map(Survey::device).toList());
    }

    /**
     * Describes the devices of a server whose own directory is lost. The name gets a new random
     * identity until {@code ashlar device adopt} restores the server.
     *
     * @param devices at least one device
     * @throws StorageException {@code IN_USE} if a device is in use, and as {@link
     *     DeviceInspector#open}
     */
    public static ServerWords of(String server, List<Path> devices) {
        List<ServerWords.DeviceWords> words = devices.stream().map(Survey::device).toList();
        return new ServerWords(
                ServerWords.FORMAT,
                System.currentTimeMillis(),
                new ServerId(server).name(),
                UUID.randomUUID(),
                words.getFirst().cluster(),
                words);
    }

    private static ServerWords.DeviceWords device(Path directory) {
        try (DeviceInspector device = DeviceInspector.open(directory)) {
            return new ServerWords.DeviceWords(
                    device.id().value(),
                    device.cluster().value(),
                    directory.toAbsolutePath().normalize().toString(),
                    device.capacityBytes(),
                    device.mirrors(directory).stream().map(Survey::mirror).toList());
        }
    }

    private static ServerWords.MirrorWords mirror(StoredMirror mirror) {
        MirrorLabel label = mirror.label();
        Roster roster = mirror.standing().roster();
        return new ServerWords.MirrorWords(
                mirror.id().value(),
                label.volume().value(),
                label.volumeName(),
                label.volumeBytes(),
                label.extent().value(),
                label.extentIndex(),
                label.extentBlocks() << Blocks.SHIFT,
                mirror.last(),
                mirror.standing().accepted(),
                mirror.standing().suspect(),
                mirror.stale().size(),
                roster.setVersion(),
                roster.inSync().stream().map(MirrorId::value).toList(),
                roster.history().stream()
                        .map(start -> new Position(start.epoch(), start.firstSeq()))
                        .toList(),
                mirror.cuts().stream()
                        .map(cut -> new ServerWords.CutWords(cut.snapshot().value(), cut.at()))
                        .toList(),
                label.key().map(WrappedKey::toString).orElse(""),
                label.lineage().stream().toList());
    }

    /**
     * The content of a description file. The checksums cover the parsed values, so reformatting the
     * file keeps it valid.
     *
     * @param sha256 the checksum without the lineages (the records of clones' parents), so that
     *     earlier versions, which ignore those records, accept the file
     * @param sha256WithLineage the checksum of the whole description; equal to {@code sha256} if
     *     there is no lineage
     * @param compressed the ids of the {@link CompressedVolumes}, which earlier versions ignore
     */
    private record Sealed(
            ServerWords words,
            String sha256,
            String sha256WithLineage,
            List<Long> compressed,
            String sha256OfCompressed) {}

    private static String checksum(List<Long> ids) {
        return Sha256.hex(Json.MAPPER.writeValueAsBytes(ids));
    }

    private static Sealed seal(ServerWords words, List<Long> compressed) {
        JsonNode withoutLineage = Json.MAPPER.valueToTree(words);
        withoutLineage.findParents("lineage").forEach(m -> ((ObjectNode) m).remove("lineage"));
        return new Sealed(
                words,
                Sha256.hex(Json.MAPPER.writeValueAsBytes(withoutLineage)),
                Sha256.hex(Json.MAPPER.writeValueAsBytes(words)),
                compressed,
                checksum(compressed));
    }

    /**
     * Writes a description, which also lists the server's compressed volumes.
     *
     * @throws StorageException {@code IO} if it cannot be written
     */
    public static void write(Path file, ServerWords words, CompressedVolumes compressed) {
        try {
            String text = Json.MAPPER.writeValueAsString(seal(words, compressed.ids())) + "\n";
            DurableFile.replacePrivately(
                    file, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw StorageException.io("cannot write " + file, e);
        }
    }

    /**
     * Reads a description.
     *
     * @throws StorageException {@code CORRUPT} if it is invalid or incomplete, {@code
     *     WRONG_VERSION} if it has a later format, {@code IO} if it cannot be read
     */
    public static ServerWords read(Path file) {
        return readSealed(file).words();
    }

    static List<Long> readCompressed(Path file) {
        return readSealed(file).compressed();
    }

    private static Sealed readSealed(Path file) {
        try {
            JsonNode tree =
                    Json.MAPPER
                            .readerFor(JsonNode.class)
                            .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                            .readValue(Files.readAllBytes(file));
            // Earlier versions write no lineages, compressed volumes or their checksums.
            if (tree instanceof ObjectNode root) {
                root.putIfAbsent("sha256WithLineage", root.get("sha256"));
                root.putIfAbsent("compressed", Json.MAPPER.createArrayNode());
                root.putIfAbsent("sha256OfCompressed", root.stringNode(checksum(List.of())));
            }
            for (JsonNode mirror : tree.findParents("volumeName")) {
                ((ObjectNode) mirror).putIfAbsent("lineage", Json.MAPPER.createArrayNode());
            }
            Sealed sealed =
                    Json.requiringFields(Sealed.class)
                            .with(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
                            .readValue(tree);
            ServerWords words = sealed.words();
            if (words.format() != ServerWords.FORMAT) {
                throw new StorageException(
                        ErrorCode.WRONG_VERSION,
                        "%s has format %s, this version reads %s"
                                .formatted(file, words.format(), ServerWords.FORMAT));
            }
            if (!sealed.equals(seal(words, sealed.compressed()))) {
                throw new StorageException(
                        ErrorCode.CORRUPT,
                        file + " was changed after 'ashlar device describe' wrote it");
            }
            return sealed;
        } catch (JacksonException e) {
            throw new StorageException(
                    ErrorCode.CORRUPT,
                    "%s is not a complete server description from 'ashlar device describe' (%s)"
                            .formatted(file, e.getOriginalMessage()),
                    e);
        } catch (IOException e) {
            throw StorageException.io("cannot read " + file, e);
        }
    }
}
