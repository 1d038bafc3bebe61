package io.ashlar.stores;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.StsClientBuilder;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleCredentialsProvider;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.services.sts.model.AssumeRoleRequest;

/**
 * Selects the first source of AWS credentials that is configured. If that source fails, the error
 * is reported. There is no fallback to the next source, because requests would then run under a
 * different identity.
 *
 * <p>If a profile names an IAM role, this class sets up the STS AssumeRole call itself. It does not
 * leave that to the SDK's profile provider, whose STS client ignores the CA bundle and queries the
 * instance metadata service for its region. Expiring credentials are still renewed by the SDK's
 * providers.
 */
record CredentialSources(AwsSettings settings, Region region, SdkHttpClient http) {

    private static final String SESSION_NAME = "ashlar";

    AwsCredentialsProvider select() {
        return environment()
                .or(this::selectedProfile)
                .or(this::webIdentity)
                .or(this::container)
                .or(this::instance)
                .orElseThrow(() ->
                        AwsSettings.invalid(
                                "none are configured: set AWS_ACCESS_KEY_ID and"
                                        + " AWS_SECRET_ACCESS_KEY, or AWS_PROFILE; for the role of"
                                        + " an EC2 instance, set AWS_EC2_METADATA_DISABLED=false"));
    }

    CredentialSources reloaded() {
        return new CredentialSources(settings.reloaded(), region, http);
    }

    private Optional<AwsCredentialsProvider> environment() {
        return keys(
                "the environment",
                settings::variable,
                "AWS_ACCESS_KEY_ID",
                "AWS_SECRET_ACCESS_KEY",
                "AWS_SESSION_TOKEN");
    }

    private static Optional<AwsCredentialsProvider> keys(Profile profile) {
        return keys(
                "the profile '%s'".formatted(profile.name()),
                profile::property,
                "aws_access_key_id",
                "aws_secret_access_key",
                "aws_session_token");
    }

    /** Either half of a key pair selects its source, so that a misspelled name is an error. */
    private static Optional<AwsCredentialsProvider> keys(
            String source,
            Function<String, Optional<String>> values,
            String idName,
            String secretName,
            String tokenName) {
        if (values.apply(idName).isEmpty() && values.apply(secretName).isEmpty()) {
            return Optional.empty();
        }
        for (String name : List.of(idName, secretName)) {
            if (values.apply(name).orElse("").isEmpty()) {
                throw AwsSettings.invalid(
                        "%s is missing or empty in %s; set both %s and %s, or neither"
                                .formatted(name, source, idName, secretName));
            }
        }
        String id = values.apply(idName).orElseThrow();
        String secret = values.apply(secretName).orElseThrow();
        String token = values.apply(tokenName).orElse("");
        checkHeaderValue(idName + " in " + source, id);
        checkHeaderValue(tokenName + " in " + source, token);
        return Optional.of(
                StaticCredentialsProvider.create(
                        token.isEmpty()
                                ? AwsBasicCredentials.create(id, secret)
                                : AwsSessionCredentials.create(id, secret, token)));
    }

    private static void checkHeaderValue(String setting, String value) {
        OptionalInt wrong = value.codePoints().filter(c -> c < ' ' || c > '~').findFirst();
        if (wrong.isPresent()) {
            throw AwsSettings.invalid(
                    "%s contains the character U+%04X; remove it"
                            .formatted(setting, wrong.getAsInt()));
        }
    }

    private Optional<AwsCredentialsProvider> selectedProfile() {
        if (settings.profile().isEmpty() && !settings.profileName().equals("default")) {
            throw AwsSettings.invalid(
                    "the profile '%s' of AWS_PROFILE is in neither the config nor the credentials file"
                            .formatted(settings.profileName()));
        }
        return settings.profile().flatMap(profile -> profile(profile, new HashSet<>()));
    }

    private Optional<AwsCredentialsProvider> profile(Profile profile, Set<String> visited) {
        Optional<String> role = profile.property("role_arn");
        if (role.isPresent()) {
            return Optional.of(role(profile, role.get(), visited));
        }
        if (Stream.of("credential_process", "sso_session", "sso_start_url")
                .allMatch(name -> profile.property(name).isEmpty())) {
            Optional<AwsCredentialsProvider> keys = keys(profile);
            if (keys.isEmpty()) {
                refuseIncomplete(profile, "role_arn", "source_profile", "web_identity_token_file");
                refuseIncomplete(profile, "sso_session", "sso_account_id", "sso_role_name");
            }
            return keys;
        }
        return Optional.of(
                ProfileCredentialsProvider.builder()
                        .profileFile(settings.files())
                        .profileName(profile.name())
                        .build());
    }

    private static void refuseIncomplete(Profile profile, String missing, String... dependents) {
        for (String name : dependents) {
            if (profile.property(name).isPresent()) {
                throw wrong(profile, "has %s, but no %s".formatted(name, missing));
            }
        }
    }

    private AwsCredentialsProvider role(Profile profile, String role, Set<String> visited) {
        String session = profile.property("role_session_name").orElse(SESSION_NAME);
        Optional<String> tokenFile = profile.property("web_identity_token_file");
        if (tokenFile.isPresent()) {
            return webIdentity(role, session, settings.path(tokenFile.get()));
        }
        if (profile.property("mfa_serial").isPresent()) {
            throw wrong(profile, "has mfa_serial, but Ashlar cannot prompt for a code");
        }
        if (!visited.add(profile.name())) {
            throw wrong(profile, "is part of a cycle of source_profile");
        }
        AssumeRoleRequest.Builder request =
                AssumeRoleRequest.builder().roleArn(role).roleSessionName(session);
        profile.property("external_id").ifPresent(request::externalId);
        profile.property("duration_seconds")
                .map(text -> AwsSettings.positive("duration_seconds", text))
                .ifPresent(request::durationSeconds);
        return StsAssumeRoleCredentialsProvider.builder()
                .stsClient(sts(sourceOfRole(profile, visited)))
                .refreshRequest(request.build())
                .build();
    }

    private AwsCredentialsProvider sourceOfRole(Profile profile, Set<String> visited) {
        Optional<String> parent = profile.property("source_profile");
        if (parent.isPresent()) {
            Optional<AwsCredentialsProvider> source =
                    parent.get().equals(profile.name())
                            ? keys(profile)
                            : settings.files()
                                    .profile(parent.get())
                                    .flatMap(found -> profile(found, visited));
            return source.orElseThrow(() ->
                    wrong(profile, "has a source_profile without credentials: " + parent.get()));
        }
        Optional<AwsCredentialsProvider> source =
                switch (profile.property("credential_source").orElse("")) {
                    case "Environment" -> environment();
                    case "EcsContainer" -> container();
                    case "Ec2InstanceMetadata" -> instance();
                    default -> Optional.empty();
                };
        return source.orElseThrow(() ->
                wrong(
                        profile,
                        "has role_arn, but no source_profile and no usable credential_source"
                                + " (Ec2InstanceMetadata needs AWS_EC2_METADATA_DISABLED=false)"));
    }

    private static RuntimeException wrong(Profile profile, String problem) {
        return AwsSettings.invalid("the profile '%s' %s".formatted(profile.name(), problem));
    }

    private Optional<AwsCredentialsProvider> webIdentity() {
        Optional<String> tokenFile = settings.variable("AWS_WEB_IDENTITY_TOKEN_FILE");
        if (tokenFile.isEmpty()) {
            return Optional.empty();
        }
        String role =
                settings.variable("AWS_ROLE_ARN")
                        .orElseThrow(() ->
                                AwsSettings.invalid(
                                        "AWS_WEB_IDENTITY_TOKEN_FILE needs AWS_ROLE_ARN"));
        String session = settings.variable("AWS_ROLE_SESSION_NAME").orElse(SESSION_NAME);
        return Optional.of(webIdentity(role, session, Path.of(tokenFile.get())));
    }

    private AwsCredentialsProvider webIdentity(String role, String session, Path tokenFile) {
        return StsWebIdentityTokenFileCredentialsProvider.builder()
                .stsClient(sts(AnonymousCredentialsProvider.create()))
                .roleArn(role)
                .roleSessionName(session)
                .webIdentityTokenFile(tokenFile)
                .build();
    }

    private Optional<AwsCredentialsProvider> container() {
        return settings.variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI")
                .or(() -> settings.variable("AWS_CONTAINER_CREDENTIALS_FULL_URI"))
                .map(_ -> ContainerCredentialsProvider.builder().build());
    }

    private Optional<AwsCredentialsProvider> instance() {
        return settings.instanceMetadata()
                ? Optional.of(
                        InstanceProfileCredentialsProvider.builder()
                                .profileFile(settings.files())
                                .profileName(settings.profileName())
                                .build())
                : Optional.empty();
    }

    /**
     * Creates an STS client. It need not be closed, because it uses the store's HTTP client and has
     * no resources of its own.
     */
    private StsClient sts(AwsCredentialsProvider credentials) {
        StsClientBuilder builder =
                StsClient.builder()
                        .httpClient(http)
                        .region(region)
                        .defaultsMode(DefaultsMode.STANDARD)
                        .credentialsProvider(credentials)
                        .overrideConfiguration(client ->
                                client.defaultProfileFile(settings.files())
                                        .defaultProfileName(settings.profileName()));
        settings.endpoint("sts").ifPresent(builder::endpointOverride);
        return builder.build();
    }
}
