package io.ashlar.metadata.codec;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.HistoryRow;
import io.ashlar.metadata.model.LoadSum;
import java.util.Map;
import java.util.Optional;

/** Values of the load's history, with every field set. */
public final class HistorySamples {

    public static final LoadSum LOAD =
            new LoadSum(
                    600,
                    300,
                    1 << 30,
                    1 << 29,
                    450_000,
                    Optional.of(new LoadSum.Space(1 << 20, 1L << 40)));
    public static final HistoryRow ROW =
            new HistoryRow(
                    1_800_000_000_000L,
                    300,
                    Map.of(new ServerId("s1"), LOAD),
                    Map.of(new VolumeId(7), LOAD),
                    true);

    private HistorySamples() {}
}
