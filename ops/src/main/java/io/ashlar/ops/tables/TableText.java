package io.ashlar.ops.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.config.TextFile;
import io.ashlar.common.crypt.Sha256;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.metadata.codec.TableRowCodec;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.proto.Rows;
import io.ashlar.ops.json.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The export format of the mapping tables, as JSON lines: a header, one line per row, and an end
 * marker with a checksum of all previous lines. A file with a missing or wrong checksum is
 * rejected.
 */
public final class TableText {

    private static final String FORMAT = "ashlar tables";
    private static final int VERSION = 1;

    private final MessageDigest digest = Sha256.digest();
    private long rows;

    private TableText() {}

    /** The source of an export's rows. */
    public enum Source {
        /** A consistent copy from the metadata group. */
        GROUP,
        /** A rebuild from devices that were not in use. */
        DEVICES
    }

    /**
     * Writes an export, replacing the file atomically.
     *
     * @param rows passes every row to its argument
     * @throws StorageException {@code IO} if it cannot be written
     */
    public static void write(Path file, Source source, Consumer<Consumer<TableRow>> rows) {
        try {
            DurableFile.replacePrivately(file, out -> write(out, source, rows));
        } catch (IOException | UncheckedIOException e) {
            throw StorageException.io("cannot write " + file, e);
        }
    }

    /**
     * Writes an export to a stream.
     *
     * @param rows passes every row to its argument
     * @throws UncheckedIOException if it cannot be written
     */
    static void write(OutputStream to, Source source, Consumer<Consumer<TableRow>> rows) {
        TableText text = new TableText();
        ObjectNode head = Json.MAPPER.createObjectNode();
        head.put("format", FORMAT).put("version", VERSION).put("from", source.name());
        text.line(to, head);
        rows.accept(row -> {
            text.rows++;
            text.line(to, RowJson.of(TableRowCodec.encode(row)));
        });
        ObjectNode end = Json.MAPPER.createObjectNode();
        end.putObject("end")
                .put("rows", text.rows)
                .put("sha256", HexFormat.of().formatHex(text.digest.digest()));
        text.line(to, end);
    }

    private void line(OutputStream to, ObjectNode json) {
        byte[] bytes = (json + "\n").getBytes(UTF_8);
        digest.update(bytes);
        try {
            to.write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Reads an export. The rows are valid only if this method returns normally.
     *
     * @param to receives every row
     * @throws StorageException {@code CORRUPT} if it was truncated or changed, {@code
     *     WRONG_VERSION} if it has a later format, {@code IO} if it cannot be read
     */
    public static void read(Path file, Consumer<? super TableRow> to) {
        try (BufferedReader lines = TextFile.open(file)) {
            new TableText().read(file, lines, to);
        } catch (IOException e) {
            throw StorageException.io("cannot read " + file, e);
        }
    }

    private void read(Path file, BufferedReader lines, Consumer<? super TableRow> to)
            throws IOException {
        Optional<String> line = Optional.ofNullable(lines.readLine());
        checkHead(file, line);
        while (line.isPresent()) {
            digest.update((line.get() + "\n").getBytes(UTF_8));
            line = Optional.ofNullable(lines.readLine());
            Optional<JsonNode> json = line.flatMap(TableText::parsed);
            if (json.isEmpty()) {
                break;
            }
            if (json.get().has("end")) {
                check(file, json.get().get("end"));
                if (lines.readLine() != null) {
                    throw corrupt(file, "has data after its end marker");
                }
                return;
            }
            rows++;
            to.accept(row(file, json.get()));
        }
        throw corrupt(
                file,
                (line.isPresent()
                                ? "was changed or cut short in line "
                                : "was cut short after line ")
                        + (rows + (line.isPresent() ? 2 : 1)));
    }

    private static void checkHead(Path file, Optional<String> line) {
        JsonNode head = line.flatMap(TableText::parsed).orElseGet(Json.MAPPER::createObjectNode);
        if (!head.path("format").asString("").equals(FORMAT)) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    file
                            + " holds no tables: use a file written by 'ashlar metadata export' or"
                            + " 'ashlar metadata rebuild'");
        }
        if (head.path("version").asInt(0) != VERSION) {
            throw new StorageException(
                    ErrorCode.WRONG_VERSION,
                    "%s has format version %s, but this program reads version %s: use the Ashlar version that wrote it"
                            .formatted(file, head.path("version"), VERSION));
        }
    }

    private static Optional<JsonNode> parsed(String line) {
        try {
            return Optional.of(
                            Json.MAPPER
                                    .reader(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                                    .readTree(line))
                    .filter(JsonNode::isObject);
        } catch (JacksonException e) {
            return Optional.empty();
        }
    }

    private TableRow row(Path file, JsonNode json) {
        try {
            return TableRowCodec.decode(RowJson.into(Rows.TableRow.newBuilder(), json).build());
        } catch (IllegalArgumentException e) {
            throw corrupt(
                    file, "has an invalid row in line %s: %s".formatted(rows + 1, e.getMessage()));
        }
    }

    private void check(Path file, JsonNode end) {
        String found = HexFormat.of().formatHex(digest.digest());
        if (end.path("rows").asLong(0) != rows || !end.path("sha256").asString("").equals(found)) {
            throw corrupt(file, "was changed: the checksum does not match");
        }
    }

    private static StorageException corrupt(Path file, String what) {
        return new StorageException(
                ErrorCode.CORRUPT, "%s %s; the whole file is rejected".formatted(file, what));
    }
}
