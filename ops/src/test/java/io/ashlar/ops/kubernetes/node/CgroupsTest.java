package io.ashlar.ops.kubernetes.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests on ordinary directories that have the layout of a cgroup file system. */
class CgroupsTest {

    @TempDir private Path root;

    private void write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        Files.writeString(root.resolve(name), text);
    }

    private String read(String name) throws IOException {
        return Files.readString(root.resolve(name));
    }

    @Test
    void version2HasOneHierarchy() throws IOException {
        write("cgroup.procs", "");
        write("kubepods/cgroup.procs", "");
        new Cgroups(root).adopt(42);
        assertEquals("42", read("ashlar-fuse/cgroup.procs"));
        assertFalse(Files.exists(root.resolve("kubepods/ashlar-fuse")));
    }

    @Test
    void version1HasAHierarchyForEachController() throws IOException {
        write("freezer/cgroup.procs", "");
        write("cpuset/cgroup.procs", "");
        write("cpuset/cpuset.cpus", "0-3");
        write("cpuset/ashlar-fuse/cpuset.cpus", "\n");
        new Cgroups(root).adopt(42);
        assertEquals("42", read("freezer/ashlar-fuse/cgroup.procs"));
        assertEquals("42", read("cpuset/ashlar-fuse/cgroup.procs"));
        assertEquals("0-3", read("cpuset/ashlar-fuse/cpuset.cpus"));
    }

    @Test
    void refusesADirectoryWithoutAHierarchy() {
        assertEquals(
                ErrorCode.INVALID,
                assertThrows(StorageException.class, () -> new Cgroups(root).adopt(42)).code());
    }
}
