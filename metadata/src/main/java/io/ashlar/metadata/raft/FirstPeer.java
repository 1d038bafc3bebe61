package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.catalog.NewBeginning;
import io.ashlar.metadata.catalog.TableCopy;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.raft.protocol.Generation;
import io.ashlar.metadata.raft.storage.CheckpointStorage;
import io.ashlar.metadata.raft.storage.Disk;
import io.ashlar.metadata.store.Applied;
import io.ashlar.metadata.store.LiveTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Creates the directory of a new group's first peer from existing mapping tables, which come from
 * an export or were rebuilt from the devices. The directory holds the tables as a Raft snapshot,
 * with an empty log. The peer starts as a group of one, and the other peers join with empty
 * directories.
 */
public final class FirstPeer {

    /** Rows per write to the tables. */
    private static final int BATCH = 10_000;

    private final LiveTables tables;
    private final Applied begin;
    private List<TableRow> batch = new ArrayList<>();

    private FirstPeer(LiveTables tables, Applied begin) {
        this.tables = tables;
        this.begin = begin;
    }

    /**
     * Creates the directory.
     *
     * @param config the peer that will own the directory
     * @param at the current time, from which new ids are derived that exceed all of the old group's
     * @param rows a function that passes every row to the consumer that it is given; if it throws,
     *     the directory still counts as empty
     * @throws StorageException {@code ALREADY_EXISTS} if the directory holds a peer's tables,
     *     {@code INVALID} if the rows are inconsistent, {@code IO} if the disk fails
     */
    public static void make(PeerConfig config, Instant at, Consumer<Consumer<TableRow>> rows) {
        // The term and index also exceed the old group's, so a returning old peer loses every
        // election and is brought up to date.
        TermIndex begin = TermIndex.valueOf(Generation.termAt(at), at.getEpochSecond());
        try (PeerDirectory directory = PeerDirectory.open(config)) {
            if (!directory.wasEmpty()) {
                throw new StorageException(
                        ErrorCode.ALREADY_EXISTS,
                        "%s holds the tables of metadata peer %s already: name an empty directory"
                                .formatted(config.directory(), config.id()));
            }
            Path log = PeerDirectory.log(config.directory());
            Files.createDirectories(log.resolve("current"));
            NewBeginning offsets = new NewBeginning(at.getEpochSecond());
            snapshot(
                    config.directory().resolve("tables"),
                    log,
                    begin,
                    to -> rows.accept(row -> to.accept(offsets.of(row))));
            HostPort self = config.self().address();
            SurvivingPeer.elect(log, begin.getTerm(), self);
            SurvivingPeer.writeSinglePeerConfiguration(log, begin, self);
            Disk.REAL.syncTree(log);
            directory.markJoined();
        } catch (IOException e) {
            throw StorageException.io("cannot write the tables to " + config.directory(), e);
        }
    }

    private static void snapshot(
            Path live, Path log, TermIndex begin, Consumer<Consumer<TableRow>> rows)
            throws IOException {
        Applied applied = new Applied(begin.getTerm(), begin.getIndex());
        CheckpointStorage checkpoints = new CheckpointStorage(Disk.REAL);
        checkpoints.open(log);
        try (LiveTables tables = new LiveTables(live)) {
            tables.rebuild(Optional.empty());
            FirstPeer peer = new FirstPeer(tables, applied);
            rows.accept(peer::add);
            peer.write();
            tables.apply(
                    applied,
                    all -> {
                        TableCopy.complete(all);
                        return applied;
                    });
            Path next = checkpoints.begin(begin);
            tables.checkpoint(applied, next);
            checkpoints.complete(begin, next);
        }
    }

    private void add(TableRow row) {
        batch.add(row);
        if (batch.size() == BATCH) {
            write();
        }
    }

    private void write() {
        List<TableRow> full = batch;
        batch = new ArrayList<>();
        tables.apply(
                begin,
                all -> {
                    full.forEach(row -> TableCopy.put(all, row));
                    return begin;
                });
    }
}
