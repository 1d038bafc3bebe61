package io.ashlar.ops.authority;

import io.ashlar.common.config.BuiltInAuthority;
import io.ashlar.common.config.KeyState;
import io.ashlar.common.config.Machine;
import io.ashlar.common.crypt.SealingKey;
import java.security.KeyPair;
import java.security.PublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes the files of a TLS directory hold the keys that the list of machines names. A file can have
 * several, the one in use first. One thread at a time may write.
 */
public record KeyFiles(TlsDirectory directory) {
    /**
     * One key, as its files have it.
     *
     * @param certificate that of a CA, or the public key of a machine
     * @param secret empty for a CA on a host
     */
    public record Key(String fingerprint, String certificate, String secret) {
        @Override
        public String toString() {
            return fingerprint;
        }
    }

    /** Creates a key for a {@link KeyState} of this name, in memory. */
    public static Key generate(String name) {
        return generate(name, Instant.now());
    }

    static Key generate(String name, Instant now) {
        if (name.equals(KeyState.SEALING)) {
            return sealing(SealingKey.generate());
        }
        KeyPair key = Pem.newKey();
        return new Key(
                Machine.fingerprint(key.getPublic()),
                switch (name) {
                    case KeyState.CLUSTER_CA ->
                            new Authority(Machine.Role.MEMBER, key).selfSigned(now);
                    case KeyState.CLIENT_CA ->
                            new Authority(Machine.Role.HOST, key).selfSigned(now);
                    default -> Pem.text("PUBLIC KEY", key.getPublic().getEncoded());
                },
                Pem.privateKeyText(key));
    }

    private static Key sealing(String line) {
        return new Key(SealingKey.fingerprint(line), "", line.strip() + "\n");
    }

    /** Returns the files that a member gives to a machine of this role. */
    public Map<String, String> sharedWith(Machine.Role role) {
        return TlsDirectory.sharedWith(role).stream()
                .filter(directory::has)
                .collect(Collectors.toMap(name -> name, directory::read));
    }

    /** Whether the operator provides the sealing key with a script, which no agent may replace. */
    public boolean hasSealingScript() {
        return directory.has(SealingKey.FILE) && directory.read(SealingKey.FILE).startsWith("#!");
    }

    /**
     * Returns the shared keys of a name in such files. For a member, a CA counts only with its
     * secret.
     */
    public static List<Key> parse(String name, Map<String, String> files, Machine.Role role) {
        if (name.equals(KeyState.SEALING)) {
            String text = files.getOrDefault(SealingKey.FILE, "");
            return text.startsWith("#!")
                    ? List.of()
                    : SealingKey.keysIn(text.lines().toList()).stream()
                            .map(KeyFiles::sealing)
                            .toList();
        }
        List<Key> keys = new ArrayList<>();
        for (String block : builtIn(files.getOrDefault(name + ".pem", ""))) {
            PublicKey key = Pem.certificate(block).getPublicKey();
            Optional<String> secret =
                    role == Machine.Role.HOST
                            ? Optional.of("")
                            : secretOf(key, files.getOrDefault(name + "-key.pem", ""));
            secret.ifPresent(text -> keys.add(new Key(Machine.fingerprint(key), block, text)));
        }
        return keys;
    }

    static Optional<String> secretOf(PublicKey key, String text) {
        return Pem.blocks("PRIVATE KEY", text).stream()
                .filter(block -> BuiltInAuthority.isPair(Pem.privateKey(block), key))
                .findFirst();
    }

    private static List<String> builtIn(String text) {
        return Pem.blocks("CERTIFICATE", text).stream()
                .filter(block -> BuiltInAuthority.issued(Pem.certificate(block)))
                .toList();
    }

    /** Returns this directory's shared keys of a name. */
    public List<Key> read(String name, Machine.Role role) {
        return parse(name, sharedWith(role), role);
    }

    /** Whether {@code ca.pem} has a CA of the operator's. */
    public boolean trustsOutsideAuthority() {
        return !BuiltInAuthority.certificates(directory.path().resolve("ca.pem")).stream()
                .allMatch(BuiltInAuthority::issued);
    }

    /**
     * Stores the accepted ones of these keys, which must include the current one. Outside CAs stay.
     * So do all sealing keys, because an export of the tables may need them.
     */
    public void write(KeyState state, List<Key> keys) {
        Map<String, Key> known = new LinkedHashMap<>();
        keys.forEach(key -> known.putIfAbsent(key.fingerprint(), key));
        boolean sealing = state.name().equals(KeyState.SEALING);
        List<Key> kept =
                Stream.concat(
                                state.accepted().stream(),
                                sealing ? known.keySet().stream() : Stream.of())
                        .distinct()
                        .flatMap(fingerprint -> Stream.ofNullable(known.get(fingerprint)))
                        .toList();
        String secrets = kept.stream().map(Key::secret).collect(Collectors.joining());
        if (!secrets.isEmpty()) { // first, so that no CA is in use without its secret
            directory.write(sealing ? SealingKey.FILE : state.name() + "-key.pem", secrets);
        }
        if (!sealing) {
            String file = state.name() + ".pem";
            String outside = directory.read(file);
            for (String block : builtIn(outside)) {
                outside = outside.replace(block, "");
            }
            directory.write(
                    file,
                    kept.stream().map(Key::certificate).collect(Collectors.joining()) + outside);
        }
    }

    /** Stores the key that this machine uses as soon as the list makes it the current one. */
    public void writeNewMachineKey(Key key) {
        directory.write(TlsDirectory.NEW_KEY, key.certificate() + key.secret());
    }

    /** Whether {@link #writeNewMachineKey} has stored the key with this fingerprint. */
    public boolean hasNewMachineKey(String fingerprint) {
        return directory
                .newKey()
                .filter(key -> Machine.fingerprint(key.getPublic()).equals(fingerprint))
                .isPresent();
    }
}
