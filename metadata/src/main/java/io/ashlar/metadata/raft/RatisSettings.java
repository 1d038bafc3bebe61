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

/** The Ratis settings of a peer that differ from the defaults, with their reasons. */
final class RatisSettings {

    /**
     * The maximum size of a log entry. It must hold the largest event, which is the creation of a
     * volume with 4,096 extents.
     */
    static final SizeInBytes MAX_ENTRY_SIZE = SizeInBytes.valueOf("4MB");

    private RatisSettings() {}

    static RaftProperties peer(PeerConfig config) {
        RaftProperties p = new RaftProperties();
        RaftConfigKeys.Rpc.setType(p, new CarefulRpc());
        RaftServerConfigKeys.setStorageDir(p, List.of(config.directory().resolve("raft").toFile()));
        // Ratis would close the peer after a long pause, such as a suspended machine. That is not
        // needed: to Raft, a pause is the same as a network outage.
        RaftServerConfigKeys.setCloseThreshold(p, TimeDuration.valueOf(3650, TimeUnit.DAYS));

        // Listen only on the configured address; Ratis would choose the wildcard.
        GrpcConfigKeys.Server.setHost(p, config.listenAddress().host());
        GrpcConfigKeys.Server.setPort(p, config.listenAddress().port());
        GrpcConfigKeys.Server.setBossGroupSize(p, 1);
        GrpcConfigKeys.Server.setWorkerGroupSize(p, 2);
        elections(p);
        reads(p);
        memory(p);
        snapshots(p, config);
        if (Boolean.getBoolean("ashlar.raft.short-history")) {
            shortHistory(p);
        }
        return p;
    }

    /** Lets a test fill the log in seconds, so that further growth is a leak. */
    private static void shortHistory(RaftProperties p) {
        RaftServerConfigKeys.Log.setSegmentSizeMax(p, SizeInBytes.valueOf("32KB"));
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(p, 1000);
        RaftServerConfigKeys.Log.setPurgePreservationLogNum(p, 0);
        RaftServerConfigKeys.Log.setPurgeGap(p, 1);
    }

    private static void elections(RaftProperties p) {
        // Shorter election timeouts cause spurious elections on a busy machine.
        RaftServerConfigKeys.Rpc.setTimeoutMin(p, millis(500));
        RaftServerConfigKeys.Rpc.setTimeoutMax(p, millis(1000));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(p, millis(500));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(p, millis(1000));
        // Lets a group of one grow to three in one change (JoinPolicy).
        RaftServerConfigKeys.LeaderElection.setMemberMajorityAdd(p, true);
    }

    private static void reads(RaftProperties p) {
        RaftServerConfigKeys.Read.setOption(p, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        // While the leader's lease is valid, a read needs no round trip to the followers.
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(p, true);
        RaftServerConfigKeys.Read.setTimeout(p, millis(2000));
    }

    private static void memory(RaftProperties p) {
        RaftServerConfigKeys.Log.setSegmentSizeMax(p, SizeInBytes.valueOf("8MB"));
        RaftServerConfigKeys.Log.setPreallocatedSize(p, SizeInBytes.valueOf("1MB"));
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(p, 2);
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(p, SizeInBytes.valueOf("16MB"));
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(p, MAX_ENTRY_SIZE);
        // The write buffer must be larger than the largest entry.
        RaftServerConfigKeys.Log.setWriteBufferSize(p, SizeInBytes.valueOf("5MB"));
        RaftServerConfigKeys.Log.setForceSyncNum(p, LogFile.MAX_UNSYNCED_ENTRIES);
        RaftServerConfigKeys.Write.setElementLimit(p, 1024);
        RaftServerConfigKeys.Write.setByteLimit(p, SizeInBytes.valueOf("16MB"));
        // Cached replies can expire soon, because clients do not repeat a call after its deadline.
        RaftServerConfigKeys.RetryCache.setExpiryTime(
                p, millis(2 * (int) RaftMetadataClient.DEFAULT_LIMIT.toMillis()));
        // By default Ratis logs an extra entry for every new commit index. That costs 40 % of the
        // throughput, and is not needed.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(p, false);
        // With this setting enabled, a follower that is still writing the first of several resent
        // entries would acknowledge all of them, and the leader would count copies that do not
        // exist.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(p, false);
    }

    private static void snapshots(RaftProperties p, PeerConfig config) {
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(p, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(p, config.snapshotEvery());
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(p, CheckpointStorage.RETAINED);
        // An unreachable peer must not make the other peers' logs grow without bound.
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(p, true);
        RaftServerConfigKeys.Log.setPurgePreservationLogNum(p, config.keepEntries());
        RaftServerConfigKeys.Log.setPurgeGap(p, (int) Math.min(1024, config.snapshotEvery()));
        // This is the only limit on the memory of a peer that sends a snapshot: this many chunks
        // may be in flight at once. Further chunks wait for replies. If the receiver is gone, they
        // wait for the sum of the timeouts, 20 s.
        GrpcConfigKeys.Server.setInstallSnapshotRequestElementLimit(p, 256);
        GrpcConfigKeys.Server.setInstallSnapshotRequestTimeout(p, millis(80));
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(p, SizeInBytes.valueOf("64KB"));
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(p, "1ms,10,100ms,100000");
    }

    private static TimeDuration millis(int count) {
        return TimeDuration.valueOf(count, TimeUnit.MILLISECONDS);
    }
}
