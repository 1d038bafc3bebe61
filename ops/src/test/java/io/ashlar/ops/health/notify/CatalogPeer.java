package io.ashlar.ops.health.notify;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.LocalPeer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ReceiverRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.List;

/** A metadata peer over a cluster in memory, whose role a test sets. */
public final class CatalogPeer implements LocalPeer {

    private final MetadataClient cluster;
    private final TablesView tables;
    boolean leads = true;
    boolean knowsLeader = true;
    boolean hasAppliedLog = true;
    boolean losesProposals;
    boolean leftOut;

    public CatalogPeer(MetadataClient cluster, TablesView tables) {
        this.cluster = cluster;
        this.tables = tables;
    }

    @Override
    public boolean leads() {
        return leads;
    }

    @Override
    public boolean knowsLeader() {
        return knowsLeader;
    }

    @Override
    public boolean isLeftOut() {
        return leftOut;
    }

    @Override
    public List<ReceiverRow> receivers() {
        return hasAppliedLog ? tables.table(Schema.RECEIVERS).rows() : List.of();
    }

    @Override
    public Answer read(Query query) {
        return cluster.ask(query);
    }

    @Override
    public void propose(Command command) {
        if (!losesProposals) {
            var _ = cluster.submit(command);
        }
    }
}
