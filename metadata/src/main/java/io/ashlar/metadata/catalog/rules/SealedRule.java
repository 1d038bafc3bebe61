package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.value.Copy;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.HostKeyRow;
import io.ashlar.metadata.model.ReceiverRow;
import io.ashlar.metadata.model.SealedSecret;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.RemoteSettings;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TableSpec;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads and replaces the sealed values of all tables. */
public final class SealedRule {
    private static final int PAGE_ROWS = 256;

    /** The sealed values of one table. A row without any has an empty list. */
    private record Column<R>(
            TableSpec<String, R> table,
            Function<R, String> name,
            Function<R, List<String>> texts,
            BiFunction<R, List<String>, R> with) {
        Stream<SealedSecret> all(TablesView tables, SealedSecret.Kind kind) {
            return tables.table(table).rows().stream()
                    .map(row -> new SealedSecret(kind, name.apply(row), texts.apply(row)));
        }

        List<String> read(TablesView tables, String key) {
            return tables.table(table).get(key).map(texts).orElse(List.of());
        }

        void write(Tables tables, SealedSecret secret) {
            tables.put(
                    table,
                    secret.name(),
                    with.apply(tables.table(table).require(secret.name()), secret.texts()));
        }
    }

    private SealedRule() {}

    private static Column<?> column(SealedSecret.Kind kind) {
        return switch (kind) {
            case STORE ->
                    new Column<>(
                            Schema.STORES,
                            StoreRow::name,
                            row -> row.sealed().isEmpty() ? List.of() : List.of(row.sealed()),
                            (row, texts) -> row.withSealed(texts.getFirst()));
            case RECEIVER ->
                    new Column<>(
                            Schema.RECEIVERS,
                            ReceiverRow::name,
                            row -> row.sealed() ? List.of(row.settings()) : List.of(),
                            (row, texts) ->
                                    Copy.of(ReceiverRow.class, row)
                                            .with(ReceiverRow::settings, texts.getFirst())
                                            .build());
            case HOST_KEY ->
                    new Column<>(
                            Schema.HOST_KEYS,
                            HostKeyRow::host,
                            HostKeyRow::keys,
                            (row, texts) ->
                                    new HostKeyRow(
                                            row.host(),
                                            row.prefix(),
                                            texts.getFirst(),
                                            texts.stream().skip(1).findFirst(),
                                            row.required()));
            case REMOTE ->
                    new Column<>(
                            Schema.REMOTES,
                            RemoteRow::name,
                            row ->
                                    row.settings().hasSealedToken()
                                            ? List.of(
                                                    row.settings()
                                                            .tokenFile()
                                                            .substring(
                                                                    RemoteSettings.SEALED.length()))
                                            : List.of(),
                            (row, texts) ->
                                    Copy.of(RemoteRow.class, row)
                                            .with(
                                                    RemoteRow::settings,
                                                    Copy.of(RemoteSettings.class, row.settings())
                                                            .with(
                                                                    RemoteSettings::tokenFile,
                                                                    RemoteSettings.SEALED
                                                                            + texts.getFirst())
                                                            .build())
                                            .build());
        };
    }

    /** Returns the secrets of all rows that have one. */
    public static Stream<SealedSecret> all(TablesView tables) {
        return Stream.of(SealedSecret.Kind.values())
                .flatMap(kind -> column(kind).all(tables, kind))
                .filter(secret -> !secret.texts().isEmpty());
    }

    /** Returns the sealed values of one row, if it exists and has any. */
    public static List<String> texts(TablesView tables, SealedSecret.Kind kind, String name) {
        return column(kind).read(tables, name);
    }

    /** Whether the tables have all these values. */
    public static boolean areStored(TablesView tables, List<SealedSecret> secrets) {
        return secrets.stream()
                .allMatch(one -> texts(tables, one.kind(), one.name()).equals(one.texts()));
    }

    /**
     * Replaces the values of an existing row. Servers need not read a host's unchanged key again.
     */
    public static void write(Tables tables, SealedSecret secret) {
        column(secret.kind()).write(tables, secret);
    }

    /**
     * Returns a page of secrets by subject, with the times whose names fall into the same range.
     */
    public static Answer.Secrets list(TablesView tables, Query.ListSecrets query) {
        List<SealedSecret> page =
                all(tables)
                        .filter(one -> one.subject().compareTo(query.after()) > 0)
                        .sorted(Comparator.comparing(SealedSecret::subject))
                        .limit(PAGE_ROWS)
                        .toList();
        Optional<String> next =
                page.size() < PAGE_ROWS ? Optional.empty() : Optional.of(page.getLast().subject());
        return new Answer.Secrets(
                page,
                tables.table(Schema.SECRET_TIMES).rows().stream()
                        .filter(time ->
                                time.name().compareTo(query.after()) > 0
                                        && time.name().compareTo(next.orElse(time.name())) <= 0)
                        .toList(),
                next);
    }
}
