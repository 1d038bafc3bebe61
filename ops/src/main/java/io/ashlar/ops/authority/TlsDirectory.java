package io.ashlar.ops.authority;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.config.BuiltInAuthority;
import io.ashlar.common.config.ClusterAddresses;
import io.ashlar.common.config.KeyState;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.config.TextFile;
import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads and writes the files in a TLS directory of the built-in authority. Each write is atomic and
 * durable. Thread-safe.
 */
public record TlsDirectory(Path path) {

    public static final String CERTIFICATE = "cert.pem";
    public static final String KEY = "key.pem";
    public static final String NVME_KEY = "nvme.key";
    static final String NEW_KEY = "new-key.pem";
    private static final String PUBLIC_KEY = "public-key.pem";
    private static final List<String> AUTHORITIES = List.of("ca.pem", "client-ca.pem");
    private static final List<String> SECRETS =
            List.of("ca-key.pem", "client-ca-key.pem", SealingKey.FILE);

    /** Returns the names of the files that a joining machine copies from a member. */
    public static List<String> sharedWith(Machine.Role role) {
        return role == Machine.Role.MEMBER
                ? Stream.concat(AUTHORITIES.stream(), SECRETS.stream()).toList()
                : AUTHORITIES;
    }

    /** Reads the list of machines, or throws {@code INVALID}. */
    public MachineList machines() {
        return MachineList.in(path)
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.INVALID,
                                path
                                        + " has no readable list of machines, so it is not a TLS directory of the built-in authority"));
    }

    /** Returns this machine, or throws {@code DENIED} if it is not listed. */
    public Machine self() {
        return machines()
                .withKey(publicKey())
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.DENIED, "this machine was removed from the cluster"));
    }

    /** Replaces the list and the addresses, unless the stored list is newer. */
    public synchronized void update(MachineList list, ClusterAddresses addresses) {
        if (MachineList.in(path).filter(stored -> stored.version() > list.version()).isEmpty()) {
            write(ClusterAddresses.FILE, addresses.text());
            write(MachineList.FILE, list.text());
        }
    }

    /** Like the other {@code update}, with the files in an agent's reply. */
    public void update(Map<String, String> reply) {
        update(
                machinesIn(reply),
                ClusterAddresses.parse(Fields.get(reply, ClusterAddresses.FILE).lines().toList()));
    }

    /** Returns the list in an agent's reply. */
    public static MachineList machinesIn(Map<String, String> reply) {
        return MachineList.parse(Fields.get(reply, MachineList.FILE).lines().toList());
    }

    /** Returns the machine's key, which changes in one step with the list. */
    KeyPair key() {
        return currentNewKey()
                .orElseGet(() ->
                        new KeyPair(
                                parse(PUBLIC_KEY, Pem::publicKey), parse(KEY, Pem::privateKey)));
    }

    private PublicKey publicKey() {
        return currentNewKey()
                .map(KeyPair::getPublic)
                .orElseGet(() -> parse(PUBLIC_KEY, Pem::publicKey));
    }

    /** Returns the fingerprints of the keys with which others may have seen this machine. */
    public List<String> ownKeys() {
        MachineList list = machines();
        PublicKey key = publicKey();
        return list.withKey(key).map(list::keysOf).orElse(List.of(Machine.fingerprint(key)));
    }

    Optional<KeyPair> newKey() {
        return Optional.of(NEW_KEY)
                .filter(this::has)
                .map(name ->
                        parse(
                                name,
                                text ->
                                        new KeyPair(
                                                Pem.publicKey(
                                                        String.join(
                                                                "",
                                                                Pem.blocks("PUBLIC KEY", text))),
                                                Pem.privateKey(
                                                        String.join(
                                                                "",
                                                                Pem.blocks(
                                                                        "PRIVATE KEY", text))))));
    }

    private Optional<KeyPair> currentNewKey() {
        return newKey().filter(key ->
                machines().machines().stream()
                        .map(Machine::key)
                        .anyMatch(Machine.fingerprint(key.getPublic())::equals));
    }

    /** Returns the machine's key. An interrupted enrolment finds its earlier one. */
    PublicKey createKey() {
        if (!has(PUBLIC_KEY) && Stream.of(KEY, CERTIFICATE, "ca.pem").anyMatch(this::has)) {
            throw new StorageException(
                    ErrorCode.ALREADY_EXISTS,
                    path
                            + " holds the files of an outside authority: move them away, or use another directory");
        }
        if (!has(KEY)) {
            writeKey(Pem.newKey());
        }
        return key().getPublic();
    }

    private void writeKey(KeyPair key) {
        write(PUBLIC_KEY, Pem.text("PUBLIC KEY", key.getPublic().getEncoded()));
        write(KEY, Pem.privateKeyText(key));
    }

    /** Writes a new CA for the machines of a role. */
    void createAuthority(Machine.Role role, KeyFiles.Key key) {
        write(prefix(role) + "-key.pem", key.secret());
        write(prefix(role) + ".pem", key.certificate());
    }

    private static String prefix(Machine.Role role) {
        return role == Machine.Role.MEMBER ? KeyState.CLUSTER_CA : KeyState.CLIENT_CA;
    }

    /** Returns when the CA that signs for a role was created. */
    public Instant authorityCreated(Machine.Role role) {
        return authority(role).getNotAfter().toInstant().minus(Authority.CA_LIFETIME);
    }

    private X509Certificate authority(Machine.Role role) {
        Path file = path.resolve(prefix(role) + ".pem");
        return BuiltInAuthority.certificates(file).stream()
                .filter(BuiltInAuthority::issued)
                .findFirst()
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.INVALID,
                                file
                                        + " lacks the built-in authority: copy it from another member"));
    }

    /**
     * Signs a certificate, and returns it as PEM. Only a member's directory can do that. A member's
     * certificate is followed by the CA's, which clients of the API can pin.
     */
    public String issue(Machine machine, PublicKey key, List<String> names, Instant now) {
        Machine.Role role = machine.role();
        X509Certificate authority = authority(role);
        KeyPair signer =
                new KeyPair(
                        authority.getPublicKey(),
                        parse(
                                prefix(role) + "-key.pem",
                                text ->
                                        Pem.privateKey(
                                                KeyFiles.secretOf(authority.getPublicKey(), text)
                                                        .orElseThrow(() ->
                                                                new IllegalArgumentException(
                                                                        "it lacks the CA's key")))));
        return new Authority(role, signer)
                        .issue(
                                machine,
                                key,
                                names,
                                now,
                                Duration.ofMillis(machines().lifetimeMillis()))
                + (machine.isMember() ? Pem.text(authority) : "");
    }

    /**
     * Whether the certificate should be replaced, because of its age, a corrected clock, or a new
     * key or CA.
     */
    public boolean renewalDue(Instant now) {
        X509Certificate own = parse(CERTIFICATE, Pem::certificate);
        return now.isBefore(own.getNotBefore().toInstant())
                || !own.getPublicKey().equals(publicKey())
                || Stream.of(Machine.Role.values())
                        .noneMatch(role ->
                                authority(role)
                                        .getSubjectX500Principal()
                                        .equals(own.getIssuerX500Principal()))
                || machines()
                        .renewalDue(
                                own.getNotAfter().toInstant().toEpochMilli(), now.toEpochMilli());
    }

    /** Replaces a member's certificate with one that has the same names. */
    public void renew(Instant now) {
        X509Certificate own = parse(CERTIFICATE, Pem::certificate);
        try {
            List<String> names =
                    own.getSubjectAlternativeNames().stream()
                            .map(name -> String.valueOf(name.get(1)))
                            .toList();
            install(issue(self(), publicKey(), names, now), now);
        } catch (CertificateParsingException e) {
            throw damaged(CERTIFICATE, e);
        }
    }

    /** Checks a new certificate and stores it. That completes a new directory. */
    public void install(String certificate, Instant now) {
        X509Certificate next = Pem.certificate(certificate);
        try {
            next.verify(authority(self().role()).getPublicKey());
            next.checkValidity(Date.from(now));
        } catch (GeneralSecurityException e) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "the new certificate is not valid at %s (%s): check the clocks, and the CA files in %s"
                            .formatted(now, Reason.of(e), path),
                    e);
        }
        writeClientFiles();
        currentNewKey()
                .filter(key -> key.getPublic().equals(next.getPublicKey()))
                .ifPresent(this::writeKey);
        write(CERTIFICATE, certificate);
    }

    /** Provides the file names that libnbd and qemu expect. */
    public void writeClientFiles() {
        write("ca-cert.pem", AUTHORITIES.stream().map(this::read).collect(Collectors.joining()));
        for (String name : List.of(CERTIFICATE, KEY)) {
            Path link = path.resolve("client-" + name);
            try {
                if (Files.notExists(link, LinkOption.NOFOLLOW_LINKS)) {
                    Files.createSymbolicLink(link, Path.of(name));
                }
            } catch (IOException e) {
                throw StorageException.io("cannot write " + link, e);
            }
        }
    }

    /** Takes over the CAs and the sealing key from the directory of an outside authority. */
    public void inherit(TlsDirectory old) {
        for (String name : AUTHORITIES) {
            if (old.has(name)
                    && !read(name).contains(old.read(name))
                    && BuiltInAuthority.certificates(old.path.resolve(name)).stream()
                            .noneMatch(BuiltInAuthority::issued)) {
                write(name, read(name) + old.read(name));
            }
        }
        if (old.has(SealingKey.FILE)) {
            write(SealingKey.FILE, old.read(SealingKey.FILE));
        }
        writeClientFiles();
    }

    public boolean has(String name) {
        return Files.exists(path.resolve(name));
    }

    /** Returns the text of a file, with one final line break, or throws {@code INVALID}. */
    public String read(String name) {
        return String.join("\n", TextFile.read(path.resolve(name)).lines()).strip() + "\n";
    }

    private <T> T parse(String name, Function<String, T> parser) {
        try {
            return parser.apply(read(name));
        } catch (IllegalArgumentException e) {
            throw damaged(name, e);
        }
    }

    public synchronized void write(String name, String text) {
        Path file = path.resolve(name);
        Path next = path.resolve(name + ".next");
        String secret = text.startsWith("#!") ? "rwx------" : "rw-------";
        Set<PosixFilePermission> mode =
                PosixFilePermissions.fromString(
                        List.of(KEY, NEW_KEY, NVME_KEY).contains(name) || SECRETS.contains(name)
                                ? secret
                                : "rw-r--r--");
        try {
            if (has(name) && Arrays.equals(Files.readAllBytes(file), text.getBytes(UTF_8))) {
                return;
            }
            // DurableFile keeps the mode of its temporary file, so others can never open a key.
            Files.createDirectories(path);
            Files.deleteIfExists(next);
            Files.createFile(next, PosixFilePermissions.asFileAttribute(mode));
            Files.setPosixFilePermissions(next, mode); // whatever the umask is
            DurableFile.replace(file, text);
        } catch (IOException e) {
            throw StorageException.io("cannot write " + file, e);
        }
    }

    private StorageException damaged(String name, Exception e) {
        return new StorageException(
                ErrorCode.INVALID, path.resolve(name) + " is damaged: " + e.getMessage(), e);
    }
}
