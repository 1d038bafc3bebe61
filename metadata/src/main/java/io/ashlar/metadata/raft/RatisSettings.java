package io.ashlar.metadata.raft;

import io.ashlar.metadata.raft.storage.CheckpointStorage;
import io.ashlar.metadata.raft.storage.LogFile;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** What differs from Ratis' defaults, and why (metadata/README.md has the measurements). */
final class RatisSettings {

    /** Bounds one log entry; the largest event is a volume of 4,096 extents. */
    static final SizeInBytes MAX_ENTRY_SIZE = SizeInBytes.valueOf("4MB");

    private RatisSettings() {}

    /** Those of a peer. */
    static RaftProperties peer(PeerConfig config) {
        RaftProperties p = new RaftProperties();
        RaftConfigKeys.Rpc.setType(p, new CarefulRpc());
        RaftServerConfigKeys.setStorageDir(p, List.of(config.directory().resolve("raft").toFile()));
        // Whoever stops a machine or a process for a while finds it running when it goes on. Ratis
        // would close the peer; its log, term and leases are as good as after any other silence.
        RaftServerConfigKeys.setCloseThreshold(p, TimeDuration.valueOf(3650, TimeUnit.DAYS));

        // Only the address that was configured, never the wildcard.
        GrpcConfigKeys.Server.setHost(p, config.self().address().host());
        GrpcConfigKeys.Server.setPort(p, config.self().address().port());
        GrpcConfigKeys.Server.setBossGroupSize(p, 1);
        GrpcConfigKeys.Server.setWorkerGroupSize(p, 2);
        elections(p);
        reads(p);
        memory(p);
        snapshots(p, config);
        return p;
    }

    private static void elections(RaftProperties p) {
        // Shorter ones cause elections of their own on a busy machine.
        RaftServerConfigKeys.Rpc.setTimeoutMin(p, millis(500));
        RaftServerConfigKeys.Rpc.setTimeoutMax(p, millis(1000));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(p, millis(500));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(p, millis(1000));
    }

    private static void reads(RaftProperties p) {
        RaftServerConfigKeys.Read.setOption(p, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        // Saves the round to the followers while the lease is good.
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(p, true);
        RaftServerConfigKeys.Read.setTimeout(p, millis(2000));
    }

    private static void memory(RaftProperties p) {
        RaftServerConfigKeys.Log.setSegmentSizeMax(p, SizeInBytes.valueOf("8MB"));
        RaftServerConfigKeys.Log.setPreallocatedSize(p, SizeInBytes.valueOf("1MB"));
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(p, 2);
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(p, SizeInBytes.valueOf("16MB"));
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(p, MAX_ENTRY_SIZE);
        // Must exceed an entry.
        RaftServerConfigKeys.Log.setWriteBufferSize(p, SizeInBytes.valueOf("5MB"));
        RaftServerConfigKeys.Log.setForceSyncNum(p, LogFile.MAX_UNSYNCED_ENTRIES);
        RaftServerConfigKeys.Write.setElementLimit(p, 1024);
        RaftServerConfigKeys.Write.setByteLimit(p, SizeInBytes.valueOf("16MB"));
        // Nobody sends a call again after its limit.
        RaftServerConfigKeys.RetryCache.setExpiryTime(
                p, millis(2 * (int) RaftMetadataClient.DEFAULT_LIMIT.toMillis()));
        // An entry of its own for every commit index: 40 % of the throughput, for nothing here.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(p, false);
        // With it, a peer answers entries that are sent again as if it had written all of them, if
        // it is still writing the first: the leader counts what is nowhere.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(p, false);
    }

    private static void snapshots(RaftProperties p, PeerConfig config) {
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(p, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(p, config.snapshotEvery());
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(p, CheckpointStorage.RETAINED);
        // A peer that is away must not let the log of the others grow without bound.
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(p, true);
        RaftServerConfigKeys.Log.setPurgePreservationLogNum(p, config.keepEntries());
        RaftServerConfigKeys.Log.setPurgeGap(p, (int) Math.min(1024, config.snapshotEvery()));
        // Nothing else holds a sender back: all of these may be in memory at once. Of a snapshot
        // with
        // more chunks the rest waits for answers, and if the peer is away then, for all time-outs
        // together: 20 s.
        GrpcConfigKeys.Server.setInstallSnapshotRequestElementLimit(p, 256);
        GrpcConfigKeys.Server.setInstallSnapshotRequestTimeout(p, millis(80));
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(p, SizeInBytes.valueOf("64KB"));
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(p, "1ms,10,100ms,100000");
    }

    private static TimeDuration millis(int count) {
        return TimeDuration.valueOf(count, TimeUnit.MILLISECONDS);
    }
}
