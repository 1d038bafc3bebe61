package io.ashlar.ops.cli.config;

import io.ashlar.common.config.TextFile;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.ops.apiclient.TokenFile;
import io.ashlar.ops.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JacksonException;

/**
 * The file with a user's login, which only that user can read.
 *
 * @param chosen whether the environment names it, so that no other cluster can be meant
 */
public record LoginFile(Path path, boolean chosen) {
    /** The environment variable that names the file. */
    public static final String VARIABLE = "ASHLAR_LOGIN";

    /** Returns the file, which need not exist, or empty if the user has no home directory. */
    public static Optional<LoginFile> of(Map<String, String> environment) {
        String named = environment.getOrDefault(VARIABLE, "");
        if (!named.isEmpty()) {
            return Optional.of(new LoginFile(Path.of(named).toAbsolutePath(), true));
        }
        return directory(environment, "XDG_CONFIG_HOME")
                .or(() -> directory(environment, "HOME").map(home -> home.resolve(".config")))
                .map(config -> new LoginFile(config.resolve("ashlar/login.json"), false));
    }

    private static Optional<Path> directory(Map<String, String> environment, String variable) {
        return Optional.ofNullable(environment.get(variable))
                .filter(text -> text.startsWith("/"))
                .map(Path::of);
    }

    public boolean exists() {
        return Files.exists(path);
    }

    /** Reads the login, and refuses a file that other users can read or change. */
    public Login read() {
        Login login = parse();
        try {
            if (!PosixFilePermissions.toString(Files.getPosixFilePermissions(path))
                    .endsWith("------")) {
                throw new StorageException(
                        ErrorCode.INVALID,
                        "other users have access to the token in %s: run 'chmod 600' on it"
                                .formatted(path));
            }
        } catch (IOException e) {
            throw failure("read", e);
        }
        return new Login(
                login.urls(),
                TokenFile.parse(path.toString(), login.token()),
                login.prefix(),
                login.authority());
    }

    private Login parse() {
        try {
            Login login =
                    Json.requiringFields(Login.class)
                            .readValue(String.join("\n", TextFile.read(path).lines()));
            return Optional.ofNullable(login).orElseThrow(this::malformed);
        } catch (JacksonException _) { // its message may quote the token
            throw malformed();
        }
    }

    private StorageException malformed() {
        return new StorageException(
                ErrorCode.INVALID,
                path + " is not a saved login: move it away, and run 'ashlar login'");
    }

    /** Saves a login atomically. It replaces an earlier login, but no other file with content. */
    public void write(Login login) {
        try {
            if (exists() && !(Files.isRegularFile(path) && Files.size(path) == 0)) {
                Login _ = parse();
            }
            Files.createDirectories(path.resolveSibling(""));
            byte[] content = (Json.text(login) + "\n").getBytes(StandardCharsets.UTF_8);
            DurableFile.replacePrivately(path, out -> out.write(content));
        } catch (IOException e) {
            throw failure("write", e);
        }
    }

    /** Deletes the file, and returns the login that it held. */
    public Login delete() {
        Login login = parse();
        try {
            Files.delete(path);
        } catch (IOException e) {
            throw failure("delete", e);
        }
        return login;
    }

    private StorageException failure(String verb, IOException cause) {
        return StorageException.io("cannot " + verb + " " + path, cause);
    }
}
