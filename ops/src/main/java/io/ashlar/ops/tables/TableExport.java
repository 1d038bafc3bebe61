package io.ashlar.ops.tables;

import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.TableRow;
import java.io.ByteArrayOutputStream;
import java.util.UUID;
import java.util.function.Consumer;

/** Reads the mapping tables of a running metadata group. */
public final class TableExport {
    private TableExport() {}

    /**
     * Passes all rows of a consistent copy of the tables to a consumer.
     *
     * @throws StorageException if a query fails
     */
    public static void copy(MetadataClient metadata, Consumer<? super TableRow> to) {
        UUID copy = UUID.randomUUID();
        boolean last = false;
        for (int part = 0; !last; part++) {
            Answer.TablePart rows =
                    metadata.ask(new Query.CopyTables(copy, part), Answer.TablePart.class);
            rows.rows().forEach(to);
            last = rows.last();
        }
    }

    /** A consistent copy of the tables, in the format of {@code ashlar metadata export}. */
    public static byte[] text(MetadataClient metadata) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        TableText.write(text, TableText.Source.GROUP, to -> copy(metadata, to));
        return text.toByteArray();
    }
}
