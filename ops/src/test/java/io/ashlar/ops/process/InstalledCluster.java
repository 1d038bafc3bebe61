package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * Follows install/install.md on machines with systemd: 1 to 3 become members, and 4 a host. Only
 * the package's version, the tokens and the S3 endpoint are filled in. A MinIO server runs beside
 * the machines.
 */
final class InstalledCluster implements AutoCloseable {

    static final String PAGE = "install/install.md";
    static final Duration LIMIT = Duration.ofMinutes(3);
    static final int HOST = 4;

    private static final String S3 = "10.0.0.254:9000";
    private static final String S3_USER = "tester";
    private static final String S3_SECRET = "secret-of-the-test";

    final Machines machines;
    private final Program s3;
    private final List<List<String>> steps = ManualPage.blocks(PAGE, "The steps");

    /** Boots the machines. */
    InstalledCluster(String name, int count, Path scratch) {
        Program.run(
                LIMIT,
                Writer.PYTHON,
                "-B",
                "-c",
                "from testing.s3.servers import PROGRAMS; PROGRAMS.fetch()");
        machines = Machines.start(name, count);
        s3 =
                machines.startBeside(
                        "env HOME=%s MINIO_ROOT_USER=%s MINIO_ROOT_PASSWORD=%s MINIO_UPDATE=off MINIO_BROWSER=off target/s3-servers/bin/minio server --address %s %s/s3"
                                .formatted(scratch, S3_USER, S3_SECRET, S3, scratch));
    }

    void installPackage(int machine) {
        Path debian = DebianPackage.current();
        machines.bring(machine, debian);
        machines.run(
                machine,
                steps.getFirst()
                        .getFirst()
                        .replace("ashlar_VERSION_amd64.deb", debian.getFileName() + ""));
    }

    /** Sets up the three members. A strict umask must not hide files from the daemons. */
    void createCluster() {
        assertEquals(List.of(1, 1, 1), steps.stream().map(List::size).toList());
        List.of(1, 2, 3).forEach(this::installPackage);
        List<String> tokens =
                ManualPage.tokens(machines.run(1, "umask 077; " + steps.get(1).getFirst()));
        for (int machine : List.of(2, 3)) {
            machines.run(
                    machine, steps.get(2).getFirst().replace("TOKEN", tokens.get(machine - 2)));
        }
        assertRedundant(3);
    }

    /**
     * Creates the volume db, its backup schedule and its host. A container lacks the kernel driver
     * for the last command.
     */
    void createVolume() {
        List<List<String>> blocks = ManualPage.blocks(PAGE, "Back up and mount a volume");
        assertEquals(List.of(4, 2), blocks.stream().map(List::size).toList());
        assertEquals("ashlar mount db /srv/db --format ext4", blocks.getLast().getLast());
        machines.runBeside(
                "curl -fsS --noproxy '*' --aws-sigv4 aws:amz:us-east-1:s3 -H x-amz-content-sha256:UNSIGNED-PAYLOAD -u %s:%s -X PUT http://%s/backups"
                        .formatted(S3_USER, S3_SECRET, S3));
        String printed =
                machines.run(
                        1,
                        "export AWS_REGION=us-east-1 AWS_EC2_METADATA_DISABLED=true AWS_ACCESS_KEY_ID=%s AWS_SECRET_ACCESS_KEY=%s; "
                                        .formatted(S3_USER, S3_SECRET)
                                + String.join(" && ", blocks.getFirst())
                                        .replace("https://s3.example.com", "http://" + S3));
        installPackage(HOST);
        machines.run(
                HOST,
                blocks.getLast()
                        .getFirst()
                        .replace("TOKEN", ManualPage.tokens(printed).getFirst()));
    }

    void assertRedundant(int machine) {
        JsonNode status = LocalCluster.json(machines.run(machine, "ashlar -o json status"));
        assertEquals(
                List.of(3, 3, 3, 0),
                List.of(
                        status.get("peers").size(),
                        status.get("servers").asInt(),
                        status.get("serversAlive").asInt(),
                        status.get("volumesDegraded").asInt()),
                status::toString);
    }

    Path tls(int machine) {
        return machines.file(machine, "/var/lib/ashlar/tls");
    }

    /** Returns the address of the volume db on a server, with a machine's certificate. */
    String uri(int server, int client) {
        return "nbds://10.0.0.%d/db?tls-certificates=%s".formatted(server, tls(client));
    }

    /** Runs Python statements, with the libnbd handle {@code h}. */
    void nbd(String uri, String statements) {
        machines.runBeside(
                "%s -m nbd -c 'h.set_uri_allow_local_file(True)' -c 'h.connect_uri(\"%s\")' -c \"%s\""
                        .formatted(Writer.PYTHON, uri, statements));
    }

    @Override
    public void close() {
        s3.close();
        machines.close();
    }
}
