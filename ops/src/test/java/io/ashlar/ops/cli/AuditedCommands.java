package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.model.AuditEntry;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Command lines with the audit records that each must leave. A line has the words, and after {@code
 * ->} the actions in order. An action that is refused has its error code after a colon. A line
 * without an arrow only prepares the next one. A command that must fail ends with {@code !}.
 */
public final class AuditedCommands {

    /** These need only a metadata group. {@code AuditedCommandsTest} runs them. */
    static final String ON_THE_TABLES =
            """
            volume create db --size 1MiB -> volume.create
            volume create db --size 1MiB -> volume.create:ALREADY_EXISTS
            volume grow db --size 2MiB -> volume.grow
            volume set db --mirrors 2 -> volume.set
            volume label db tier=gold -> volume.label
            volume protect db -> volume.set
            volume unprotect db -> volume.set
            volume publish db --node n1 -> volume.publish
            volume unpublish db -> volume.unpublish
            volume clone db copy -> snapshot.create volume.clone snapshot.delete
            volume flatten copy --no-wait -> volume.flatten
            volume rename copy old -> volume.rename
            volume delete old -> volume.delete
            volume undelete old -> volume.undelete
            volume delete old -> volume.delete
            volume purge old -> volume.purge
            snapshot create db@a -> snapshot.create
            snapshot label db@a k=v -> snapshot.label
            snapshot clone db@a other -> volume.clone
            snapshot schedule db --every 1d --keep 2 -> snapshot.schedule
            snapshot unschedule db -> snapshot.unschedule
            snapshot create db@b -> snapshot.create
            snapshot delete db@b --yes -> snapshot.delete
            store add main DIR/main --save-kit DIR/kit -> store.kit store.set
            store add spare DIR/spare --save-kit DIR/spare.kit -> store.kit store.set
            store confirm main -> store.set
            store kit main DIR/kit2 -> store.kit
            store set main --save-kit DIR/kit3 -> store.kit store.set
            store verification main --every off -> store.set-verification
            store verification main ->
            store remove spare --force -> store.remove
            backup schedule db --every 1d --store main -> backup.schedule
            backup drill db --no-wait -> backup.drill:CONFLICT
            backup unschedule db -> backup.unschedule
            remote add far --url https://127.0.0.1:1 --token-file DIR/token -> remote.set
            remote set far --bandwidth 1MiB -> remote.set
            replication create shop db --remote far -> replication.create
            replication add shop other -> replication.add
            replication set shop --every 1h -> replication.set
            replication show shop ->
            replication demote shop -> replication.demote
            replication promote shop --force --accept-loss --no-wait -> replication.force-promote
            replication rejoin shop --no-wait -> replication.rejoin:CONFLICT
            replication delete shop -> replication.delete
            remote remove far -> remote.remove
            mirror move imported --from server-1 --to server-2 -> mirror.move
            server maintenance enter server-3 --force --no-wait -> server.enter-maintenance
            server maintenance exit server-3 --no-wait -> server.exit-maintenance
            server drain server-3 --no-wait -> server.drain
            server undrain server-3 -> server.undrain
            server remove server-5 -> server.remove
            device drain server-4 /disk --no-wait -> device.drain
            device undrain server-4 /disk -> device.undrain
            device set-class server-3 /disk ssd -> device.set-class
            device remove server-3 /disk -> device.remove:IN_USE
            token create t --role viewer -> token.create token.renew
            token renew t -> token.renew
            token revoke t -> token.revoke
            host-key create nqn.2014-08.org.example:h -> host-key.create
            host-key show nqn.2014-08.org.example:h -> host-key.show
            host-key rotate nqn.2014-08.org.example:h -> host-key.rotate
            host-key confirm nqn.2014-08.org.example:h --force -> host-key.confirm
            host-key remove nqn.2014-08.org.example:h -> host-key.remove
            machine token --host --volumes db -> machine.token
            machine revoke-token 1 -> machine.revoke-token:NOT_FOUND
            machine set host --volumes other -> machine.set
            machine remove host -> machine.remove
            settings --repair-after 1h -> cluster.set
            settings ->
            cluster finalize ->
            source skip-unreadable instant -> volume.change-source
            source abandon instant --accept-zeros -> volume.label volume.abandon-source
            release owned --yes -> volume.unpublish
            volume override owned --mirror MIRROR --reason test --accept-loss -> volume.override:CONFLICT
            resume --accept-loss ->
            rewrite abandon imported --force --accept-mixed-content -> volume.take-over-rewrite volume.abandon-rewrite
            hold release HOLD --force -> hold.release
            job cancel JOB -> job.cancel
            metadata export --out DIR/tables -> metadata.export
            audit ->
            backup claims --store main ->
            backup list --store main ->
            backup schedules ->
            balance ->
            df ->
            safety ->
            encryption show ->
            events ->
            explain db ->
            hold list ->
            host-key list ->
            job list ->
            machine list ->
            machine tokens ->
            names ->
            notify list ->
            remote list ->
            replication list ->
            rewrite list ->
            secret list ->
            server list ->
            snapshot list ->
            snapshot mark db@a ->
            snapshot schedules ->
            source list ->
            status ->
            store list ->
            store show main ->
            token list ->
            top --once ->
            volume etag db ->
            volume list ->
            volume show db ->
            """;

    /** These need servers. {@code AuditIT} runs them. */
    public static final String ON_SERVERS =
            """
            volume create db --size 1MiB -> volume.create
            volume import db DIR/image -> volume.import
            volume export db DIR/exported -> volume.export snapshot.create snapshot.delete
            volume handover db -> volume.handover
            volume reconnect db -> volume.reconnect
            snapshot create db@a -> snapshot.create
            snapshot create db@b -> snapshot.create
            snapshot diff db@a db@b ->
            snapshot revert db@a --yes -> volume.revert snapshot.create
            store add main DIR/main --save-kit DIR/kit -> store.kit store.set
            store add spare DIR/spare --save-kit DIR/spare.kit -> store.kit store.set
            backup create db@a --store main -> backup.create
            backup create db@b --store main -> backup.create
            backup verify db --store main ->
            backup repair db --store main ->
            backup restore db --to restored --store main -> volume.create volume.restore
            backup restore db --to-file DIR/restored --store main -> backup.export
            backup serve db --store main --socket DIR/missing/db.sock ! -> backup.serve
            backup restore db --to instant --instant --store main -> volume.create volume.label
            source wait instant ->
            store copy main spare db -> store.copy backup.create
            bench db --seconds 1 ->
            backup prune db --keep 1 --store main -> backup.delete
            backup delete db@b --yes --store spare -> backup.delete backup.forget
            backup schedule db --every 1d --store main -> backup.schedule
            backup run db --store main
            backup run db --store main -> backup.run
            backup tables DIR/tables --store main -> backup.tables
            backup restore-all --store main --trial ->
            settings --encryption on -> encryption.set encryption.set
            encryption kit DIR/keys -> encryption.kit
            encryption confirm DIR/keys -> encryption.set
            encryption import DIR/keys -> encryption.set
            secret reseal -> encryption.set
            volume create secret --size 1MiB -> volume.create
            volume rekey secret --master-key DIR/keys -> volume.rekey
            secret replace sealing-key -> secret.replace secret.replace secret.replace secret.reseal encryption.set
            notify add hook --webhook HOOK -> receiver.add
            notify test hook -> receiver.test
            notify remove hook -> receiver.remove
            metadata transfer metadata-1 -> metadata.transfer
            metadata remove 127.0.0.1:1 ! -> metadata.remove:NOT_FOUND
            cluster start ! -> cluster.start:UNAVAILABLE
            cluster restart ! -> cluster.restart:CONFLICT
            cluster shutdown --force ! -> cluster.shutdown
            support-bundle DIR/bundle.zip -> support-bundle
            """;

    private AuditedCommands() {}

    /**
     * Runs each line, and compares the records that it adds.
     *
     * @param command runs a command line, and returns its output
     * @param log returns the records of the user so far
     */
    public static void assertRecords(
            String script, UnaryOperator<String> command, Supplier<List<AuditEntry>> log) {
        assertAll(
                script.lines()
                        .map(line ->
                                () -> {
                                    int arrow = line.indexOf(" ->");
                                    if (arrow < 0) {
                                        var _ = command.apply(line);
                                        return;
                                    }
                                    int before = log.get().size();
                                    String output = command.apply(line.substring(0, arrow));
                                    assertEquals(
                                            line.substring(arrow + 3).strip(),
                                            log.get().stream()
                                                    .skip(before)
                                                    .map(AuditedCommands::action)
                                                    .collect(Collectors.joining(" ")),
                                            line + "\n" + output);
                                }));
    }

    private static String action(AuditEntry entry) {
        return entry.action() + (entry.result().equals(AuditEntry.OK) ? "" : ":" + entry.result());
    }
}
