package io.ashlar.dataplane.store.log;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.log.state.MapPage;
import io.ashlar.dataplane.store.log.state.MirrorState;
import java.util.List;

/** Finds old versions that a device retains although no snapshot needs them. */
final class UnneededVersions {

    private UnneededVersions() {}

    /** Returns the number of such versions. The device must have finished its background work. */
    static long on(BenchDevice device) {
        device.pass(1);
        long unneeded = 0;
        for (MirrorState mirror : device.device().mirrors.values()) {
            for (int page = 0; page < mirror.map.pages(); page++) {
                List<MapPage> old = mirror.versions.old(page);
                for (int i = 0; i < Blocks.PER_PAGE && !old.isEmpty(); i++) {
                    int index = i;
                    unneeded += old.stream().filter(layer -> layer.hasEntry(index)).count();
                    unneeded -= mirror.versions.needed(old, page, index).size();
                }
            }
        }
        return unneeded;
    }
}
