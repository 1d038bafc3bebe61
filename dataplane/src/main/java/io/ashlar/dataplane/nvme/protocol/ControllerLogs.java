package io.ashlar.dataplane.nvme.protocol;

import java.util.Optional;

/** The log pages of an I/O controller, and the events that announce their changes. */
public final class ControllerLogs {

    private static final int ERRORS = 0x01;
    private static final int HEALTH = 0x02;
    private static final int FIRMWARE = 0x03;
    private static final int CHANGED_NAMESPACES = 0x04;
    private static final int EFFECTS = 0x05;
    private static final int ANA = 0x0c;
    private static final int GROUPS_ONLY = 1;

    private static final int COMMAND_SUPPORTED = 1;
    private static final int CHANGES_BLOCKS = 2;
    private static final int OPCODES = 256;

    private final AsyncEvents events;
    private AnaState state = AnaState.INACCESSIBLE;
    private long stateChanges;
    private boolean namespaceChanged;

    /** Creates the logs of a controller whose path is not accessible yet. */
    public ControllerLogs(AsyncEvents events) {
        this.events = events;
    }

    /** Sets the state of the path, and tells the host if it differs. */
    public void state(AnaState next) {
        if (next != state) {
            state = next;
            stateChanges++;
            events.raise(AsyncEvents.Event.ANA_CHANGED);
        }
    }

    /** Tells the host to identify the namespace again. */
    public void namespaceChanged() {
        namespaceChanged = true;
        events.raise(AsyncEvents.Event.NAMESPACE_CHANGED);
    }

    /** Returns a page, or empty if it is not supported. Trailing zeros may be left out. */
    public Optional<byte[]> read(AdminCommands.LogRequest request) {
        return switch (request.page()) {
            case ERRORS -> Optional.of(new byte[0]);
            case HEALTH -> Optional.of(new Fields(4).u8(3, 100).bytes()); // available spare, in %
            case FIRMWARE -> Optional.of(new Fields(16).u8(0, 1).padded(8, 8, "1").bytes());
            case CHANGED_NAMESPACES -> Optional.of(takeChangedNamespaces());
            case EFFECTS -> Optional.of(effects());
            case ANA -> Optional.of(ana((request.specific() & GROUPS_ONLY) == 0));
            default -> Optional.empty();
        };
    }

    private byte[] takeChangedNamespaces() {
        int changed = namespaceChanged ? Capabilities.NAMESPACE_ID : 0;
        namespaceChanged = false;
        return new Fields(Integer.BYTES).u32(0, changed).bytes();
    }

    /** Returns an entry for every admin opcode, followed by one for every I/O opcode. */
    private static byte[] effects() {
        Fields page = new Fields(2 * OPCODES * Integer.BYTES);
        for (int opcode : AdminCommands.SUPPORTED) {
            page.u32(opcode * Integer.BYTES, COMMAND_SUPPORTED);
        }
        for (int opcode : IoCommands.SUPPORTED) {
            int effects = IoCommands.CHANGES.contains(opcode) ? CHANGES_BLOCKS : 0;
            page.u32((OPCODES + opcode) * Integer.BYTES, COMMAND_SUPPORTED | effects);
        }
        return page.bytes();
    }

    private byte[] ana(boolean withNamespace) {
        return new Fields(52)
                .u64(0, stateChanges)
                .u16(8, 1) // one group
                .u32(16, Capabilities.NAMESPACE_ID) // its id
                .u32(20, withNamespace ? 1 : 0)
                .u64(24, stateChanges)
                .u8(32, state.code())
                .u32(48, withNamespace ? Capabilities.NAMESPACE_ID : 0)
                .bytes();
    }
}
