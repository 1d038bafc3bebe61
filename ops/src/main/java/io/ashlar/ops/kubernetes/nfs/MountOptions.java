package io.ashlar.ops.kubernetes.nfs;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Divides the mount options of a storage class between the NFS clients and the server. */
public final class MountOptions {

    /**
     * A client gives up a connection after about {@code timeo * (retrans + 1)} tenths of a second.
     * That must be well within the server's grace period, or it could not reclaim its locks.
     */
    private static final List<String> FIXED = List.of("vers=4.1", "hard", "timeo=50", "retrans=2");

    private static final Set<String> OF_CLIENTS =
            words(
                    "ac acdirmax acdirmin acregmax acregmin actimeo context cto lookupcache nconnect noac nocto nodev noexec nordirplus nosuid ro rsize sync wsize");

    /** These would lose writes or locks in a failover, or would not reach the server. */
    private static final Set<String> REFUSED =
            words(
                    "addr barrier commit local_lock minorversion nfsvers nobarrier nolock noresvport port proto retrans sec soft softerr timeo udp vers");

    private MountOptions() {}

    private static Set<String> words(String text) {
        return Set.of(text.split(" ", -1));
    }

    /** Why a shared volume cannot have these options; empty if it can. */
    public static Optional<String> problem(List<String> options) {
        return each(options)
                .filter(option -> REFUSED.contains(name(option)))
                .findFirst()
                .map(option ->
                        "a ReadWriteMany file system cannot have the mount option '%s'; its clients mount it with %s"
                                .formatted(option, String.join(",", FIXED)));
    }

    /** The options with which a node mounts the share at an IP address. */
    public static List<String> ofClient(List<String> options, String address) {
        List<String> all = new ArrayList<>(FIXED);
        all.add(address.contains(":") ? "proto=tcp6" : "proto=tcp");
        all.add("addr=" + address);
        each(options).filter(option -> OF_CLIENTS.contains(name(option))).forEach(all::add);
        return all;
    }

    /**
     * The options of the server's file system. Ganesha does not sync all directories, so without
     * {@code dirsync} a failover would lose acknowledged files, and its records of the clients.
     */
    public static List<String> ofServer(List<String> options) {
        Stream<String> chosen = each(options).filter(option -> !OF_CLIENTS.contains(name(option)));
        return Stream.concat(Stream.of("dirsync"), chosen).distinct().toList();
    }

    /** One entry may have several options. An SELinux context has commas within quotes. */
    private static Stream<String> each(List<String> options) {
        return options.stream()
                .flatMap(entry ->
                        entry.contains("\"") ? Stream.of(entry) : Stream.of(entry.split(",", -1)))
                .map(String::strip)
                .filter(option -> !option.isEmpty() && !FIXED.contains(option));
    }

    private static String name(String option) {
        return option.split("=", 2)[0].toLowerCase(Locale.ROOT);
    }
}
