package io.ashlar.ops.backup.cli;

import io.ashlar.common.config.SystemAuthorities;
import io.ashlar.common.config.TextFile;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.BucketSettings;
import io.ashlar.ops.apiclient.TokenFile;
import io.ashlar.ops.backup.store.StoreDefinition;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The options of {@code ashlar store} that say how to reach an S3 bucket. */
final class BucketOptions {
    private static final String ACCESS_KEY = "AWS_ACCESS_KEY_ID";
    private static final String SECRET_KEY = "AWS_SECRET_ACCESS_KEY";
    private static final List<String> ENDPOINT =
            List.of("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL", "ENDPOINT_URL");
    private static final List<String> REGION =
            List.of("AWS_REGION", "AWS_DEFAULT_REGION", "REGION");
    private static final int MAX_CA_LENGTH = 32 << 10;
    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?:export +)?(\\w+) *= *([\"']?)(.*?)\\2(?: +[#;].*)?");

    @Option(
            names = "--endpoint",
            paramLabel = "URL",
            description = "The S3 server, unless it is Amazon's.")
    private Optional<String> endpoint = Optional.empty();

    @Option(names = "--region", paramLabel = "REGION", description = "The bucket's region.")
    private Optional<String> region = Optional.empty();

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description =
                    "A PEM file with the only certificate authorities to trust for the S3 server.")
    private Optional<Path> ca = Optional.empty();

    @Option(
            names = "--system-ca",
            description =
                    "Trusts each machine's certificate authorities, which is the default for a new store.")
    private boolean systemCa;

    @Option(
            names = "--virtual-hosted",
            description = "Names the bucket in the host name of --endpoint, and not in the path.")
    private boolean virtualHosted;

    @Option(
            names = "--credentials",
            paramLabel = "FILE",
            description =
                    "A file that sets AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and may set the endpoint and region, or - for standard input.")
    private Optional<Path> credentials = Optional.empty();

    @Option(
            names = "--no-credentials",
            description =
                    "Stores no credentials. Each process uses its own, such as those of a role.")
    private boolean noCredentials;

    /**
     * Returns the settings of a new bucket. The variables of AWS tools supply the defaults.
     *
     * @param reaches whether the server answers with these settings
     */
    BucketSettings create(Map<String, String> environment, Predicate<BucketSettings> reaches) {
        Optional<Map<String, String>> file = givenFile();
        Map<String, String> keys = file.orElseGet(() -> checked("the environment", environment));
        Function<List<String>, Optional<String>> variable =
                names ->
                        first(keys, names)
                                .or(() ->
                                        first(
                                                environment,
                                                names.stream()
                                                        .filter(name -> name.startsWith("AWS_"))
                                                        .toList()));
        Function<String, BucketSettings> trusting =
                pem ->
                        settings(
                                variable.apply(ENDPOINT).orElse(""),
                                variable.apply(REGION).orElse(""),
                                pem,
                                virtualHosted,
                                keys);
        return trusting.apply(
                givenCa()
                        .or(() ->
                                first(environment, List.of("AWS_CA_BUNDLE"))
                                        .map(bundle ->
                                                fitBundle(
                                                        Path.of(bundle),
                                                        pem -> reaches.test(trusting.apply(pem)))))
                        .orElse(""));
    }

    private static Optional<String> first(Map<String, String> values, List<String> names) {
        return names.stream()
                .map(name -> values.getOrDefault(name, "").strip())
                .filter(text -> !text.isEmpty())
                .findFirst();
    }

    /**
     * Returns the authorities to record for a bundle. One that is too large stands for those of the
     * system, or for those that it adds to them if the server needs that.
     */
    private static String fitBundle(Path bundle, Predicate<String> reaches) {
        List<String> all = SystemAuthorities.blocks(bundle);
        if (String.join("\n", all).length() <= MAX_CA_LENGTH) {
            return joined(bundle, all);
        }
        List<String> added = new ArrayList<>();
        try {
            Set<Certificate> system = Set.copyOf(SystemAuthorities.read(Optional.empty()));
            for (String pem : all) {
                if (!system.containsAll(SystemAuthorities.parse(pem))) {
                    added.add(pem);
                }
            }
        } catch (IOException | GeneralSecurityException e) {
            throw StorageException.io("cannot read the system's certificate authorities", e);
        }
        return added.isEmpty() || reaches.test("") ? "" : joined(bundle, added);
    }

    /** Returns a store with the settings that the options change. */
    StoreDefinition applyTo(StoreDefinition store) {
        BucketSettings old = store.isDirectory() ? BucketSettings.NONE : store.bucket();
        Map<String, String> file =
                givenFile()
                        .orElse(Map.of(ACCESS_KEY, old.accessKey(), SECRET_KEY, old.secretKey()));
        String url = first(file, ENDPOINT).orElse(old.endpoint());
        BucketSettings changed =
                settings(
                        url,
                        first(file, REGION).orElse(old.region()),
                        givenCa().orElse(old.ca()),
                        virtualHosted
                                || (old.virtualHosted()
                                        && endpoint.isEmpty()
                                        && url.equals(old.endpoint())),
                        file);
        if (store.isDirectory() && !changed.equals(old)) {
            throw invalid("a directory has no S3 settings: is the location s3://BUCKET/PREFIX?");
        }
        return store.with(changed);
    }

    private BucketSettings settings(
            String defaultEndpoint,
            String defaultRegion,
            String pem,
            boolean virtual,
            Map<String, String> keys) {
        String url = endpoint.orElse(defaultEndpoint).strip();
        if (!url.isEmpty() && !url.matches("(?i)https?://[^@?\\s]+")) {
            throw invalid("the endpoint must be https://HOST[:PORT], without credentials");
        }
        return new BucketSettings(
                url,
                region.orElse(defaultRegion).strip(),
                pem,
                virtual,
                keys.getOrDefault(ACCESS_KEY, "").strip(),
                keys.getOrDefault(SECRET_KEY, "").strip());
    }

    private Optional<String> givenCa() {
        if (systemCa && ca.isPresent()) {
            throw invalid("--ca cannot be combined with --system-ca");
        }
        return systemCa
                ? Optional.of("")
                : ca.map(file -> joined(file, SystemAuthorities.blocks(file)));
    }

    private static String joined(Path file, List<String> certificates) {
        String pem = String.join("\n", certificates);
        if (pem.isEmpty() || pem.length() > MAX_CA_LENGTH) {
            throw invalid(
                    file
                            + " must have PEM certificates, of at most 32 KiB: give the server's authority with --ca FILE, or add --system-ca");
        }
        return pem;
    }

    private Optional<Map<String, String>> givenFile() {
        if (noCredentials && credentials.isPresent()) {
            throw invalid("--credentials cannot be combined with --no-credentials");
        }
        return noCredentials ? Optional.of(Map.of()) : credentials.map(BucketOptions::readKeys);
    }

    /** Reads an environment file, or an AWS credentials file with one profile. */
    private static Map<String, String> readKeys(Path path) {
        TextFile file = TokenFile.text(path);
        Map<String, String> values = new HashMap<>();
        for (int i = 0; i < file.lines().size(); i++) {
            Matcher line = ASSIGNMENT.matcher(file.lines().get(i));
            if (line.matches()
                    && values.put(line.group(1).toUpperCase(Locale.ROOT), line.group(3)) != null) {
                throw file.wrong(i + 1, "repeats a setting: the file must have only one profile");
            }
        }
        return checked(file.path().toString(), values);
    }

    private static Map<String, String> checked(String source, Map<String, String> values) {
        if (values.getOrDefault(ACCESS_KEY, "").isBlank()
                || values.getOrDefault(SECRET_KEY, "").isBlank()) {
            throw invalid(
                    "%s does not set %s and %s: give both with --credentials FILE, or add --no-credentials"
                            .formatted(source, ACCESS_KEY, SECRET_KEY));
        }
        if (!values.getOrDefault("AWS_SESSION_TOKEN", "").isBlank()) {
            throw invalid(
                    source
                            + " has temporary credentials, which would expire: give permanent ones, or add --no-credentials");
        }
        return values;
    }

    private static StorageException invalid(String message) {
        return new StorageException(ErrorCode.INVALID, message);
    }
}
