package io.ashlar.ops.kubernetes.nfs;

import io.ashlar.common.crypt.Sha256;
import java.nio.file.Path;
import java.util.stream.Collectors;

/** Writes the configuration of NFS-Ganesha. */
final class GaneshaConfig {

    /** A client that is silent for this long loses its locks. */
    private static final int LEASE_SECONDS = 20;

    /** After a restart, clients have this long to reclaim their locks, and all I/O waits. */
    private static final int GRACE_SECONDS = 30;

    private GaneshaConfig() {}

    /**
     * Linux reclaims its state only from a server with the same owner and scope, and takes two
     * servers with one owner for the same. Minor version 0 is for libnfs, which has no other.
     * Versions after 4 would exit without the plugins of libnfsidmap or a capability that the pod
     * lacks, and would open a gRPC port for administration.
     */
    static String of(Share share, Path export, Path recovery, boolean version4) {
        String owner =
                "ashlar-" + Sha256.ofText(share.volume()).substring(0, 16) + "-" + share.id();
        return """
        NFS_CORE_PARAM {
            NFS_Port = %s;
            Protocols = 4;
            Enable_NLM = false;
            Enable_RQUOTA = false;
            Enable_UDP = false;
            Clustered = false;
            RPC_Max_Connections = 10000;
            %s
        }
        %s
        NFS_KRB5 { Active_krb5 = false; }
        NFSv4 {
            Minor_Versions = 0, 1;
            Lease_Lifetime = %s;
            Grace_Period = %s;
            Server_Owner = "%s";
            Server_Scope = "%s";
            Only_Numeric_Owners = true;
            RecoveryBackend = fs;
            RecoveryRoot = "%s";
            RecoveryDir = "%s";
            RecoveryOldDir = "%s";
        }
        MDCACHE { Entries_HWMark = 50000; }
        EXPORT {
            Export_Id = 1;
            Filesystem_Id = 1.1;
            Path = "%s";
            Pseudo = "%s";
            Protocols = 4;
            Transports = TCP;
            SecType = sys;
            Squash = None;
            PrivilegedPort = true;
            Access_Type = None;
            FSAL { Name = VFS; }
        %s}
        """
                .formatted(
                        NfsServer.PORT,
                        version4 ? "" : "Allow_Set_Io_Flusher_Fail = true;",
                        version4
                                ? ""
                                : "GRPC { Grpc_Enable = false; } DIRECTORY_SERVICES { Idmapping_Active = false; }",
                        LEASE_SECONDS,
                        GRACE_SECONDS,
                        owner,
                        owner,
                        recovery,
                        RecoveryRecords.CURRENT,
                        RecoveryRecords.PREVIOUS,
                        export,
                        NfsServer.PATH,
                        clients(share));
    }

    private static String clients(Share share) {
        return share.clients().values().stream()
                .filter(client -> !client.addresses().isEmpty())
                .map(client ->
                        "    CLIENT { Clients = %s; Protocols = 4; Access_Type = %s; }\n"
                                .formatted(
                                        String.join(", ", client.addresses()),
                                        client.readOnly() ? "RO" : "RW"))
                .collect(Collectors.joining());
    }
}
