package io.ashlar.stores;

import static io.ashlar.stores.BucketServer.error;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.objects.ObjectStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.services.sts.model.StsException;

/** Profiles, regions, endpoints, certificates and each source of credentials. */
@Tag("long")
class AwsSettingsTest extends OnBucket {

    private static final String ROLE = "arn:aws:iam::123456789012:role/backup";
    private static final String KEYS = "aws_access_key_id = %s\naws_secret_access_key = secret\n";

    /** The SDK reads these settings itself, and prefers them to the process's environment. */
    private static final String METADATA_ENDPOINT = "aws.ec2MetadataServiceEndpoint";

    private static final String CONTAINER_ENDPOINT = "aws.containerServiceEndpoint";
    private static final String CONTAINER_URI = "aws.containerCredentialsFullUri";
    private static final String CONTAINER_TOKEN = "aws.containerAuthorizationTokenFile";

    private static final String CONFIG_FILE = "aws.configFile";
    private static final String CREDENTIALS_FILE = "aws.sharedCredentialsFile";

    private IdentityServer identity;

    @BeforeEach
    void startIdentityServer() throws IOException {
        identity = new IdentityServer();
        System.setProperty(METADATA_ENDPOINT, identity.url());
        System.setProperty(CONTAINER_ENDPOINT, identity.url());
        environment.put("AWS_ENDPOINT_URL_STS", identity.url());
        environment.remove("AWS_ACCESS_KEY_ID");
        environment.remove("AWS_SECRET_ACCESS_KEY");
        Files.createDirectory(home.resolve(".aws"));
    }

    @AfterEach
    void stopIdentityServer() {
        List.of(
                        METADATA_ENDPOINT,
                        CONTAINER_ENDPOINT,
                        CONTAINER_URI,
                        CONTAINER_TOKEN,
                        CONFIG_FILE,
                        CREDENTIALS_FILE)
                .forEach(System::clearProperty);
        identity.close();
    }

    private Path write(String file, String text) throws IOException {
        return Files.writeString(home.resolve(file), text);
    }

    private void config(String text) throws IOException {
        write(".aws/config", text);
    }

    private void defaultKeys(String id) throws IOException {
        write(".aws/credentials", "[default]\n" + KEYS.formatted(id));
    }

    /** The access key and the region of a request, as {@code KEY REGION}. */
    private String signer(ObjectStore store) {
        store.delete("a");
        String signature = server.requests().getLast().header("Authorization");
        return signature.replaceAll(".*Credential=([^/]+)/\\d+/([^/]+)/.*", "$1 $2");
    }

    private void renews(ObjectStore store) {
        assertTrue(signer(store).startsWith("temporary-"));
        identity.issueFor(Duration.ofHours(1));
        String renewed = signer(store);
        assertEquals("temporary-" + identity.issued() + " us-east-1", renewed);
        assertTrue(identity.issued() > 1);
        assertEquals("token", server.requests().getLast().header("X-Amz-Security-Token"));
        assertEquals(renewed, signer(store));
    }

    @Test
    void takesKeysRegionAndEndpointFromTheSelectedProfile() throws IOException {
        environment.remove("AWS_ENDPOINT_URL");
        write("keys", "[default]\n" + KEYS.formatted("other") + "[work]\n" + KEYS.formatted("w"));
        config("[profile work]\nregion = eu-central-1\nendpoint_url = " + server.url());
        environment.put("AWS_SHARED_CREDENTIALS_FILE", "~/keys");
        environment.put("AWS_PROFILE", "work");
        // First without a request, which must not go to Amazon.
        assertEquals(server.url(), new AwsSettings(environment).endpoint("s3").orElseThrow() + "");
        assertEquals("w eu-central-1", signer(open()));
    }

    @Test
    void theEnvironmentOverridesTheProfile() throws IOException {
        config("[default]\nregion = eu-central-1\nmax_attempts = 9\n" + KEYS.formatted("file"));
        assertEquals(9, new AwsSettings(environment).maxAttempts().orElseThrow());
        environment.putAll(
                Map.of(
                        "AWS_ACCESS_KEY_ID", "variable",
                        "AWS_SECRET_ACCESS_KEY", "secret",
                        "AWS_DEFAULT_REGION", "ap-south-1",
                        "AWS_MAX_ATTEMPTS", "2"));
        assertEquals("variable ap-south-1", signer(open()));
        assertEquals(2, new AwsSettings(environment).maxAttempts().orElseThrow());
    }

    @Test
    void readsNestedSettings() throws IOException {
        environment.remove("AWS_ENDPOINT_URL");
        assertFalse(new AwsSettings(environment).pathStyle());
        String services = "[services own]\ns3 =\n  endpoint_url = " + server.url() + "\n";
        config(services + "[default]\nservices = own\n");
        assertEquals(server.url(), new AwsSettings(environment).endpoint("s3").orElseThrow() + "");
        assertTrue(new AwsSettings(environment).pathStyle());
        config(services + "[default]\nservices = own\ns3 =\n  addressing_style = virtual\n");
        assertFalse(new AwsSettings(environment).pathStyle());
    }

    @Test
    void namesASettingThatIsNotValid() throws IOException {
        Map<String, String> wrong =
                Map.of(
                        "AWS_MAX_ATTEMPTS", "0",
                        "AWS_ENDPOINT_URL", "127.0.0.1:9000",
                        "AWS_CA_BUNDLE", write("empty.pem", "").toString());
        wrong.forEach((name, value) -> {
            String before = environment.getOrDefault(name, "");
            environment.put(name, value);
            fails(ErrorCode.INVALID, this::open, name, value);
            environment.put(name, before);
        });
        config("[default\n");
        fails(ErrorCode.INVALID, this::open, ".aws/config");
    }

    @Test
    void namesWhatIsWrongWithAProfile() throws IOException {
        defaultKeys("not-to-be-used");
        config(
                """
                [profile a]
                role_arn = %1$s
                source_profile = b
                [profile b]
                role_arn = %1$s
                source_profile = a
                [profile orphan]
                role_arn = %1$s
                source_profile = gone
                [profile instance]
                role_arn = %1$s
                credential_source = Ec2InstanceMetadata
                """
                        .formatted(ROLE));
        Map.of(
                        "typo", "'typo' of AWS_PROFILE",
                        "a", "cycle",
                        "orphan", "without credentials: gone",
                        "instance", "AWS_EC2_METADATA_DISABLED=false")
                .forEach((profile, cause) -> {
                    environment.put("AWS_PROFILE", profile);
                    fails(ErrorCode.UNAVAILABLE, () -> open().read("a"), cause);
                });
        assertEquals(List.of(), server.requests());
        assertEquals(List.of(), identity.requests());
    }

    @Test
    void refusesHalfOfAKeyPairInPlaceOfUsingAnotherIdentity() throws IOException {
        defaultKeys("not-to-be-used");
        environment.put("AWS_ACCESS_KEY_ID", "backup");
        fails(ErrorCode.UNAVAILABLE, () -> open().delete("a"), "AWS_SECRET_ACCESS_KEY is missing");
        environment.put("AWS_ACCESS_KEY_ID", "");
        environment.put("AWS_SECRET_ACCESS_KEY", "secret");
        fails(ErrorCode.UNAVAILABLE, () -> open().delete("a"), "AWS_ACCESS_KEY_ID is missing");

        environment.remove("AWS_SECRET_ACCESS_KEY");
        environment.put("AWS_ROLE_ARN", ROLE);
        environment.put("AWS_WEB_IDENTITY_TOKEN_FILE", write("token", "other").toString());
        for (Map.Entry<String, String> half :
                Map.of(
                                "aws_secret_access_key = secret", "aws_access_key_id is missing",
                                "aws_access_key_id = backup", "aws_secret_access_key is missing",
                                "aws_access_key_id =\naws_secret_access_key =",
                                        "aws_access_key_id is missing",
                                "source_profile = other", "no role_arn",
                                "sso_role_name = backup", "no sso_session")
                        .entrySet()) {
            write(".aws/credentials", "[default]\n" + half.getKey());
            fails(ErrorCode.UNAVAILABLE, () -> open().delete("a"), "'default'", half.getValue());
        }
        assertEquals(List.of(), server.requests());
        assertEquals(List.of(), identity.requests());
    }

    @Test
    void filesMeanTheSameInEveryEncodingAndLayout() throws IOException {
        String plain =
                "[profile work]\nregion = eu-west-1\ns3 =\n  addressing_style = virtual\n"
                        + KEYS.formatted("Key");
        List<byte[]> files = new ArrayList<>();
        for (String text :
                List.of(
                        plain,
                        "\uFEFF" + plain,
                        plain.replace("\n", "\r\n"),
                        plain.replace("\n", " # note\n  ; comment\n"),
                        plain.replace(" ", "\u00A0").replace("\n", "\u200B\u00A0\n"),
                        plain.replace(" =", ":"),
                        plain.indent(2),
                        plain.replace("profile", "Profile")
                                .replace("aws_", "AWS_")
                                .replace("region", "Region")
                                .replace(
                                        "addressing_style = virtual", "Addressing_Style = Virtual"),
                        plain + "AWS_ACCESS_KEY_ID = ignored-by-earlier-releases\n")) {
            files.add(text.getBytes(StandardCharsets.UTF_8));
        }
        files.add(plain.getBytes(StandardCharsets.UTF_16));
        files.add(plain.getBytes(StandardCharsets.UTF_16LE));
        files.add(("# Zürich\n" + plain).getBytes(StandardCharsets.ISO_8859_1));
        environment.put("AWS_PROFILE", "work");
        for (byte[] file : files) {
            Files.write(home.resolve(".aws/config"), file);
            AwsSettings settings = new AwsSettings(environment);
            Profile profile = settings.profile().orElseThrow();
            assertEquals(
                    List.of("Key", "secret", "eu-west-1", false),
                    List.of(
                            profile.property("aws_access_key_id").orElse(""),
                            profile.property("aws_secret_access_key").orElse(""),
                            settings.region().orElse(""),
                            settings.pathStyle()),
                    new String(file, StandardCharsets.UTF_8));
        }
    }

    @Test
    void opensAStoreAlthoughTheSdkCannotParseTheFiles() throws IOException {
        Path file = write(".aws/credentials", "\uFEFF[default]\n" + KEYS.formatted("Key"));
        System.setProperty(CREDENTIALS_FILE, file.toString());
        assertEquals("Key us-east-1", signer(open()));
    }

    @Test
    void removesSpacesAroundAKeyAndNamesOneInsideIt() throws IOException {
        write(
                ".aws/credentials",
                "[default]\nAWS_ACCESS_KEY_ID=\u00A0Key\nAWS_SECRET_ACCESS_KEY=s");
        assertEquals("Key us-east-1", signer(open()));
        environment.put("AWS_SECRET_ACCESS_KEY", "secret");
        environment.put("AWS_ACCESS_KEY_ID", "Variable\u00A0\r");
        assertEquals("Variable us-east-1", signer(open()));
        environment.put("AWS_ACCESS_KEY_ID", "Vari\u00A0able");
        fails(ErrorCode.UNAVAILABLE, () -> open().delete("a"), "AWS_ACCESS_KEY_ID", "U+00A0");
    }

    @Test
    void warnsOfAProfileWhoseNameDiffersOnlyInCase() throws IOException {
        config("[default]\n");
        write(".aws/credentials", "[Default]\n" + KEYS.formatted("Key"));
        fails(ErrorCode.UNAVAILABLE, () -> open().delete("a"), "none are configured");
        write(".aws/credentials", "[default]\n");
        config("[DEFAULT]\nregion = eu-west-1\n");
        open();
        config("[default]\n[profile Default]\n");
        open();
        assertEquals(2, warnings.size(), warnings::toString);
        assertTrue(
                warnings.getFirst().contains("credentials: the section [Default]"),
                warnings::toString);
    }

    @Test
    void retriesAThrottledRequestForTheFirstCredentials() {
        S3Failures failures = new S3Failures("vault", "the server", "us-east-1");
        RuntimeException throttled =
                new Credentials.Unavailable(
                        StsException.builder()
                                .statusCode(400)
                                .awsErrorDetails(
                                        AwsErrorDetails.builder().errorCode("Throttling").build())
                                .build());
        assertTrue(failures.classify(S3Operation.READ, "a", throttled, false, false).isTransient());
    }

    @Test
    void runsACredentialProcess() throws IOException {
        Path output =
                write(
                        "output",
                        "{\"Version\": 1, \"AccessKeyId\": \"p\", \"SecretAccessKey\": \"s\"}");
        config("[default]\ncredential_process = cat " + output);
        assertEquals("p us-east-1", signer(open()));
        Files.delete(output);
        fails(ErrorCode.UNAVAILABLE, () -> open().read("a"), "no AWS credentials");
    }

    @Test
    void readsTheFilesAgainWhenATokenHasExpired() throws IOException {
        defaultKeys("old");
        ObjectStore store = open();
        assertEquals("old us-east-1", signer(store));
        defaultKeys("new");
        server.next(1, error(400, "ExpiredToken", ""));
        assertEquals("new us-east-1", signer(store));
        server.next(2, error(400, "ExpiredToken", ""));
        fails(ErrorCode.UNAVAILABLE, () -> store.read("a"), "have expired");
    }

    @Test
    void assumesARoleAndRenewsIt() throws IOException {
        defaultKeys("source");
        config("[profile r]\nsource_profile = default\nexternal_id = e\nrole_arn = " + ROLE);
        environment.put("AWS_PROFILE", "r");
        renews(open());
        for (String request : identity.requests()) {
            assertTrue(request.contains("Credential=source/"), request);
            assertTrue(request.contains("Action=AssumeRole&"), request);
            assertTrue(request.contains("ExternalId=e"), request);
            assertTrue(request.contains(ROLE), request);
        }
    }

    @Test
    void retriesARenewalThatFails() throws IOException {
        environment.put("AWS_ROLE_ARN", ROLE);
        environment.put("AWS_WEB_IDENTITY_TOKEN_FILE", write("token", "first").toString());
        identity.refuse(1);
        ObjectStore store = open();
        fails(ErrorCode.UNAVAILABLE, () -> store.delete("a"), "no AWS credentials", "refused");
        store.delete("a");
        identity.refuse(3);
        server.next(1, error(400, "ExpiredToken", ""));
        store.delete("a");
        assertTrue(warnings.getFirst().contains("no AWS credentials"), warnings::toString);
    }

    @Test
    void renewsAWebIdentityWithTheCurrentToken() throws IOException {
        environment.put("AWS_ROLE_ARN", ROLE);
        environment.put("AWS_WEB_IDENTITY_TOKEN_FILE", write("token", "first").toString());
        ObjectStore store = open();
        store.delete("a");
        write("token", "second");
        renews(store);
        assertTrue(identity.requests().getFirst().contains("WebIdentityToken=first"));
        assertTrue(identity.requests().getLast().contains("WebIdentityToken=second"));
    }

    @Test
    void renewsTheCredentialsOfAContainer() throws IOException {
        environment.put("AWS_CONTAINER_CREDENTIALS_FULL_URI", identity.url() + "/pod");
        System.setProperty(CONTAINER_URI, identity.url() + "/pod");
        System.setProperty(CONTAINER_TOKEN, write("token", "of-the-pod").toString());
        renews(open());
        assertTrue(identity.requests().getLast().contains("of-the-pod"));
    }

    @Test
    void loadsSingleSignOn() throws IOException {
        config(
                """
                [default]
                sso_session = company
                sso_account_id = 123456789012
                sso_role_name = backup
                [sso-session company]
                sso_region = us-east-1
                sso_start_url = %s/start
                """
                        .formatted(identity.url()));
        // No token is cached for this session, so the SDK stops before it sends a request.
        fails(ErrorCode.UNAVAILABLE, () -> open().read("a"), "no AWS credentials", "aws sso login");
    }

    @Test
    void instanceMetadataIsOptIn() throws IOException {
        config("[default]\ndefaults_mode = auto\n");
        fails(ErrorCode.UNAVAILABLE, () -> open().read("a"), "AWS_EC2_METADATA_DISABLED=false");
        assertEquals(List.of(), identity.requests());
        environment.put("AWS_EC2_METADATA_DISABLED", "false");
        identity.issueFor(Duration.ofHours(6));
        assertEquals("temporary-1 eu-north-1", signer(open()));
    }

    @Test
    void trustsTheAuthorityOfABundleOrOfTheSystem() throws Exception {
        Path authority = home.resolve("ca.pem");
        Path other = home.resolve("other.pem");
        selfSigned(other);
        server.close();
        server = BucketServer.withTls("vault", selfSigned(authority));
        environment.put("AWS_ENDPOINT_URL", server.url());
        defaultKeys("me");
        fails(ErrorCode.UNAVAILABLE, () -> open().list(""), "not trusted", "AWS_CA_BUNDLE");

        environment.put("SSL_CERT_FILE", authority.toString());
        open().write("a", new byte[1]);
        config("[default]\nca_bundle = " + other);
        fails(ErrorCode.UNAVAILABLE, () -> open().list(""), "not trusted");
        Files.writeString(authority, Files.readString(authority), StandardCharsets.UTF_16);
        environment.put("AWS_CA_BUNDLE", authority.toString());
        assertEquals(1, open().list("").size());

        environment.put("AWS_ENDPOINT_URL", server.url().replace("127.0.0.1", "localhost"));
        fails(ErrorCode.UNAVAILABLE, () -> open().list(""), "not trusted", "host name");
    }

    /** A server's key for 127.0.0.1; writes its certificate to the file. */
    private static SSLContext selfSigned(Path pem)
            throws IOException, InterruptedException, GeneralSecurityException {
        Path file = Path.of(pem + ".p12");
        String options = "-genkeypair -alias s3 -keyalg EC -dname CN=s3 -ext san=ip:127.0.0.1";
        ProcessBuilder keytool =
                new ProcessBuilder(System.getProperty("java.home") + "/bin/keytool");
        keytool.command().addAll(List.of(options.split(" ", -1)));
        keytool.command().addAll(List.of("-keystore", file.toString(), "-storepass", "password"));
        assertEquals(0, keytool.start().waitFor());
        char[] password = "password".toCharArray();
        KeyStore keys = KeyStore.getInstance(file.toFile(), password);
        String encoded =
                Base64.getMimeEncoder().encodeToString(keys.getCertificate("s3").getEncoded());
        Files.writeString(
                pem,
                "# s3\n-----BEGIN CERTIFICATE-----\n" + encoded + "\n-----END CERTIFICATE-----\n");
        KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
        managers.init(keys, password);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(managers.getKeyManagers(), null, null);
        return tls;
    }
}
