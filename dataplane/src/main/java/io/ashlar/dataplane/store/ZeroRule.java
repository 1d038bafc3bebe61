package io.ashlar.dataplane.store;

/**
 * Selects the blocks that a trim or zeroing skips, because it would change neither their content
 * nor their block status. A skipped block keeps its sequence number (seq), so it takes no space and
 * is not listed as changed (device-format.md, "Trims and zeroing").
 */
public enum ZeroRule {
    /** Skips no block. Earlier releases know only this rule. */
    SKIP_NONE(0),
    /** For clones, in which a block that was never written reads from the parent snapshot. */
    SKIP_ZEROED(1),
    /** For other volumes, in which a block that was never written is a hole. */
    SKIP_ZEROED_AND_UNWRITTEN(2);

    private final int number;

    ZeroRule(int number) {
        this.number = number;
    }

    /** Returns the rule for a mirror's next change. */
    public static ZeroRule of(MirrorLabel label) {
        return label.lineage()
                .map(known -> known.origin().isPresent() ? SKIP_ZEROED : SKIP_ZEROED_AND_UNWRITTEN)
                .orElse(SKIP_NONE);
    }

    /** Returns the rule that a log record names. */
    public static ZeroRule ofNumber(int number) {
        for (ZeroRule rule : values()) {
            if (rule.number == number) {
                return rule;
            }
        }
        throw new IllegalArgumentException("unknown rule for zeroing: " + number);
    }

    /** Returns the rule's number in the disk format. */
    public int number() {
        return number;
    }

    /**
     * Returns whether a block with this kind and seq is skipped. It must not be stale: the other
     * mirrors may hold data in such a block.
     */
    public boolean skips(byte kind, long seq, byte newKind) {
        return switch (this) {
            case SKIP_NONE -> false;
            case SKIP_ZEROED -> kind == newKind && seq > 0;
            case SKIP_ZEROED_AND_UNWRITTEN -> kind == newKind;
        };
    }
}
