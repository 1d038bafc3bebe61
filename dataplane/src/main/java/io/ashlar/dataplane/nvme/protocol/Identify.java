package io.ashlar.dataplane.nvme.protocol;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.Nqn;
import java.util.Optional;
import java.util.UUID;

/** Builds the data structures of the Identify command. */
public final class Identify {

    static final int BYTES = 4096;
    static final int NAMESPACE = 0x00;

    private static final int CONTROLLER = 0x01;
    private static final int ACTIVE_NAMESPACES = 0x02;
    private static final int NAMESPACE_IDENTIFIERS = 0x03;
    private static final int COMMAND_SET_CONTROLLER = 0x06;

    /** The unit of the size limits that are given as exponents. */
    private static final int PAGE_BYTES = 4096;

    /** The recommended limits, which keep a command well within the host's timeout. */
    private static final int ZERO_BYTES = 32 << 20;

    private static final int DEALLOCATE_BYTES = 1 << 30;
    private static final int DEALLOCATE_RANGES = 16;

    private Identify() {}

    static boolean describesNamespace(int structure) {
        return structure == NAMESPACE || structure == NAMESPACE_IDENTIFIERS;
    }

    /** Returns a structure (CNS) of a discovery controller, or empty if there is none. */
    public static Optional<byte[]> ofDiscovery(int structure, int controllerId) {
        if (structure != CONTROLLER) {
            return Optional.empty();
        }
        return Optional.of(
                controller(Nqn.DISCOVERY, controllerId, "discovery", Capabilities.LOG_BYTES)
                        .u32(92, AsyncEvents.Event.DISCOVERY_CHANGED.mask()) // OAES
                        .u8(111, 2) // CNTRLTYPE: discovery
                        .bytes());
    }

    /** Returns a structure (CNS) of an I/O controller, or empty if there is none. */
    public static Optional<byte[]> of(
            int structure, long namespaceId, int controllerId, NamespaceInfo namespace) {
        return switch (structure) {
            case NAMESPACE -> Optional.of(namespace(namespace));
            case CONTROLLER -> Optional.of(ioController(namespace, controllerId));
            case ACTIVE_NAMESPACES ->
                    Optional.of(
                            new Fields(BYTES)
                                    .u32(0, namespaceId == 0 ? Capabilities.NAMESPACE_ID : 0)
                                    .bytes());
            case NAMESPACE_IDENTIFIERS -> Optional.of(identifiers(namespace.uuid()));
            case COMMAND_SET_CONTROLLER -> Optional.of(commandLimits(namespace.blockBytes()));
            default -> Optional.empty();
        };
    }

    private static Fields controller(String nqn, int id, String serial, int transferBytes) {
        return new Fields(BYTES)
                .padded(4, 20, serial)
                .padded(24, 40, "Ashlar")
                .padded(64, 8, "1") // firmware revision
                .u8(77, log2(transferBytes / PAGE_BYTES)) // MDTS
                .u16(78, id)
                .u32(80, Capabilities.VERSION)
                .u32(96, 0x41) // CTRATT: 128-bit host ids; any command counts as a keep-alive
                .u8(259, 0) // AERL: one event request, on which the challenge depends
                .u8(261, 0x04) // LPA: log pages can be read at an offset
                .u16(320, 1) // KAS: 100 ms
                .u16(514, Capabilities.QUEUE_ENTRIES) // MAXCMD
                .u32(536, 0x10_0001) // SGLS: supported, with offsets into the capsule
                .text(768, nqn);
    }

    private static byte[] ioController(NamespaceInfo namespace, int id) {
        String serial = namespace.uuid().toString().replace("-", "");
        long events =
                AsyncEvents.Event.NAMESPACE_CHANGED.mask() | AsyncEvents.Event.ANA_CHANGED.mask();
        return controller(namespace.subsystem().toString(), id, serial, Capabilities.TRANSFER_BYTES)
                .u8(76, 0x0b) // CMIC: several ports and controllers, with ANA
                .u32(92, events) // OAES
                .u8(111, 1) // CNTRLTYPE: I/O
                .u16(128, 50) // CRDT1: 5 s
                .u8(258, 3) // ACL
                .u8(260, 0x03) // FRMW: one read-only slot
                .u8(261, 0x06) // LPA: also the log of supported commands
                .u8(342, 10) // ANATT, in seconds
                .u8(343, 0x4f) // ANACAP: all states but "change"; the group id is fixed
                .u32(344, 1) // ANAGRPMAX
                .u32(348, 1) // NANAGRPID
                .u8(512, 0x66) // SQES
                .u8(513, 0x44) // CQES
                .u32(516, 1) // NN
                .u16(520, 0x0c) // ONCS: Dataset Management and Write Zeroes
                .u8(525, 0x07) // VWC: without it, a host would never flush
                .u32(540, 1) // MNAN
                .u32(1792, (Command.ENTRY_BYTES + Capabilities.IN_CAPSULE_BYTES) / 16) // IOCCSZ
                .u32(1796, 1) // IORCSZ
                .u8(1803, 1) // MSDBD
                .bytes();
    }

    private static byte[] namespace(NamespaceInfo namespace) {
        long blocks = namespace.sizeBytes() / namespace.blockBytes();
        int physical = Blocks.SIZE / namespace.blockBytes() - 1; // these fields count from 0
        Fields data =
                new Fields(BYTES)
                        .u64(0, blocks) // NSZE
                        .u64(8, blocks) // NCAP
                        .u64(16, blocks) // NUSE
                        .u8(24, 0x12) // NSFEAT: the atomic and preferred sizes are valid
                        .u8(30, 1) // NMIC: shared
                        .u8(33, 0x09) // DLFEAT: deallocated blocks read as zeros
                        .u32(92, Capabilities.NAMESPACE_ID) // ANAGRPID
                        .u8(99, namespace.readOnly() ? 1 : 0) // NSATTR
                        .uuid(104, namespace.uuid()) // NGUID
                        .u8(130, log2(namespace.blockBytes())); // LBADS
        // NAWUN, NAWUPF and their boundaries NABSN and NABSPF; NPWG, NPWA, NPDG, NPDA and NOWS
        for (int at : new int[] {34, 36, 40, 44, 64, 66, 68, 70, 72}) {
            data.u16(at, physical);
        }
        return data.bytes();
    }

    private static byte[] identifiers(UUID uuid) {
        return new Fields(BYTES)
                .u8(0, 2) // NGUID
                .u8(1, 16)
                .uuid(4, uuid)
                .u8(20, 3) // UUID
                .u8(21, 16)
                .uuid(24, uuid)
                .bytes();
    }

    private static byte[] commandLimits(int blockBytes) {
        return new Fields(BYTES)
                .u8(1, log2(ZERO_BYTES / PAGE_BYTES)) // WZSL
                .u8(3, DEALLOCATE_RANGES) // DMRL
                .u32(4, DEALLOCATE_BYTES / blockBytes) // DMRSL
                .u64(8, DEALLOCATE_BYTES / blockBytes) // DMSL
                .bytes();
    }

    private static int log2(int powerOfTwo) {
        return Integer.numberOfTrailingZeros(powerOfTwo);
    }
}
