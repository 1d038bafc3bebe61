package io.ashlar.ops.machine;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.catalog.TableCopy;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.raft.FirstPeer;
import io.ashlar.metadata.raft.PeerConfig;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.ops.tables.Agreement;
import io.ashlar.ops.tables.CheckReport;
import io.ashlar.ops.tables.CompressedVolumes;
import io.ashlar.ops.tables.Rebuild;
import io.ashlar.ops.tables.RebuiltSettings;
import io.ashlar.ops.tables.Survey;
import io.ashlar.ops.tables.TableExport;
import io.ashlar.ops.tables.TableText;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Exports, checks, rebuilds and imports the mapping tables as text files, for disaster recovery.
 */
public final class TableFiles {

    private TableFiles() {}

    /** Writes the running group's tables to a file. */
    public static void export(MetadataClient metadata, Path file) {
        TableText.write(file, TableText.Source.GROUP, to -> TableExport.copy(metadata, to));
    }

    /**
     * Compares tables with device descriptions.
     *
     * @param rows passes every row of the tables to its argument
     * @throws StorageException {@code INVALID} naming a row that is inconsistent with the others
     */
    public static CheckReport check(Consumer<Consumer<TableRow>> rows, List<Path> descriptions) {
        MemoryTables tables = new MemoryTables();
        rows.accept(row -> TableCopy.put(tables, row));
        TableCopy.complete(tables);
        return Agreement.of(tables, descriptions.stream().map(Survey::read).toList());
    }

    /**
     * Creates the directory of a new group's first peer from a file of tables.
     *
     * @param unchanged whether the operator confirms that no server has run since the file was
     *     written
     */
    public static void importInto(PeerConfig peer, Path file, boolean unchanged) {
        if (!unchanged) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "%s was not imported, because its list of in-sync mirrors may be out of date. If no server has run since, add --unchanged; otherwise rebuild the tables from the devices with 'ashlar metadata rebuild'"
                            .formatted(file));
        }
        FirstPeer.make(peer, Instant.now(), to -> TableText.read(file, to));
    }

    /**
     * Rebuilds the tables from device descriptions, and writes them if the operator has made all
     * required decisions.
     */
    public static RebuildReport rebuild(
            List<Path> descriptions,
            Rebuild.Answers answers,
            RebuiltSettings settings,
            Optional<Path> out) {
        Rebuild.Result result =
                Rebuild.of(descriptions.stream().map(Survey::read).toList(), answers);
        List<TableRow> rows =
                result.open()
                        ? List.of()
                        : settings.applyTo(
                                CompressedVolumes.in(descriptions).applyTo(result.rows()));
        boolean writes = out.isPresent() && !result.open() && settings.complete();
        if (writes) {
            TableText.write(out.get(), TableText.Source.DEVICES, rows::forEach);
        }
        return new RebuildReport(
                result.devicesOpen(),
                !settings.complete(),
                result.volumes(),
                result.mirrors(),
                result.questions(),
                writes ? out.get().toString() : "");
    }
}
