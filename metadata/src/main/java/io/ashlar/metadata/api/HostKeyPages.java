package io.ashlar.metadata.api;

import io.ashlar.metadata.model.HostKeyRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads the table of NVMe hosts' keys. */
public record HostKeyPages(MetadataClient metadata) {

    /** Returns all rows, sorted by NQN, with the count of changes before the first page. */
    public Answer.HostKeyList all() {
        Answer.HostKeyList first = page("", Query.ListHostKeys.MAX_ROWS);
        List<HostKeyRow> rows = new ArrayList<>(first.rows());
        Optional<String> next = first.next();
        while (next.isPresent()) {
            Answer.HostKeyList page = page(next.get(), Query.ListHostKeys.MAX_ROWS);
            rows.addAll(page.rows());
            next = page.next();
        }
        return new Answer.HostKeyList(rows, Optional.empty(), first.changes());
    }

    /** Returns the row of one host. */
    public Optional<HostKeyRow> find(String host) {
        return page(host, 1).rows().stream().filter(row -> row.host().equals(host)).findFirst();
    }

    private Answer.HostKeyList page(String first, int limit) {
        return metadata.ask(new Query.ListHostKeys(first, limit), Answer.HostKeyList.class);
    }
}
