package io.ashlar.metadata.raft;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.LocalPeer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.GroupState;
import io.ashlar.metadata.catalog.Reader;
import io.ashlar.metadata.model.ReceiverRow;
import io.ashlar.metadata.table.Schema;
import java.util.List;
import java.util.Set;

/** Gives the other parts of a peer's process access to its tables. */
record LocalTables(LeaderDuties duties) implements LocalPeer {

    @Override
    public boolean leads() {
        return duties.leads();
    }

    @Override
    public boolean knowsLeader() {
        return duties.hasLeader();
    }

    @Override
    public boolean isLeftOut() {
        return duties.isLeftOut();
    }

    @Override
    public List<ReceiverRow> receivers() {
        return duties.tables()
                .map(tables -> tables.read(view -> view.table(Schema.RECEIVERS).rows()))
                .orElse(List.of());
    }

    @Override
    public Answer read(Query query) {
        GroupState group = duties.group(0);
        Set<String> peersDown = duties.peersDown();
        return duties.tables()
                .map(tables ->
                        tables.read(view -> Reader.answer(view, group, () -> peersDown, query)))
                .orElse(
                        new Answer.Rejected(
                                ErrorCode.UNAVAILABLE, "this peer has not joined the group"));
    }

    @Override
    public void propose(Command command) {
        var _ = duties.propose(List.of(command));
    }
}
