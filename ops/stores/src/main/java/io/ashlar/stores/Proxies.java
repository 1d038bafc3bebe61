package io.ashlar.stores;

import io.ashlar.common.error.StorageException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hc.client5.http.auth.AuthScope;
import org.apache.hc.client5.http.auth.UsernamePasswordCredentials;
import org.apache.hc.client5.http.impl.DefaultSchemePortResolver;
import org.apache.hc.client5.http.impl.auth.BasicCredentialsProvider;
import org.apache.hc.client5.http.impl.routing.DefaultRoutePlanner;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;

/**
 * Selects the proxy of each request from the environment variables, by curl's rules. The SDK would
 * use {@code http_proxy} for every request and ignore {@code https_proxy}. Thread-safe.
 */
final class Proxies extends DefaultRoutePlanner {

    /** The groups are the scheme, the user, the password, the host and the port. */
    private static final Pattern PROXY_URL =
            Pattern.compile(
                    "(?i)(?:(https?)://)?(?:([^:/]*)(?::([^/]*))?@)?([\\w.-]+|\\[[0-9a-f:.]+\\])(?::([0-9]{1,5}))?(?:/[^@]*)?");

    private final AwsSettings settings;
    private final BasicCredentialsProvider passwords = new BasicCredentialsProvider();

    Proxies(AwsSettings settings) {
        super(DefaultSchemePortResolver.INSTANCE);
        this.settings = settings;
    }

    Apache5HttpClient.Builder configure(Apache5HttpClient.Builder client) {
        if (isSetByJavaProperties()) {
            return client;
        }
        return client.proxyConfiguration(
                        ProxyConfiguration.builder()
                                .useEnvironmentVariableValues(false)
                                .useSystemPropertyValues(false)
                                .build())
                .httpRoutePlanner(this)
                .credentialsProvider(passwords);
    }

    /** The SDK reads these properties itself, and they override the variables. */
    private static boolean isSetByJavaProperties() {
        return !System.getProperty("http.proxyHost", "").isEmpty();
    }

    /**
     * Describes the route to a server, as text that follows the server's name in messages.
     *
     * @throws StorageException {@code INVALID} if the variable that applies is not valid
     */
    String describe(String scheme, String host) {
        if (isSetByJavaProperties()) {
            return "";
        }

        if (variable(scheme).isEmpty() && variable("http").isPresent() && !isExempt(host)) {
            return " (without a proxy, because https_proxy is not set)";
        }
        return proxy(scheme, host).map(proxy -> " through the proxy " + proxy.toURI()).orElse("");
    }

    @Override
    protected @Nullable HttpHost determineProxy(HttpHost target, HttpContext context) {
        return proxy(target.getSchemeName(), target.getHostName()).orElse(null);
    }

    private Optional<HttpHost> proxy(String scheme, String host) {
        return isExempt(host) ? Optional.empty() : variable(scheme).map(this::parse);
    }

    private boolean isExempt(String host) {
        return NoProxy.matches(spelling("no_proxy").map(this::value).orElse(""), host);
    }

    /**
     * The name of the variable for a scheme. A SOCKS proxy for all protocols is left to other
     * programs.
     */
    private Optional<String> variable(String scheme) {
        return spelling(scheme + "_proxy")
                .or(() ->
                        spelling("all_proxy")
                                .filter(name ->
                                        !value(name)
                                                .toLowerCase(Locale.ROOT)
                                                .matches("socks\\w*://.*")));
    }

    private Optional<String> spelling(String name) {
        return Stream.of(name, name.toUpperCase(Locale.ROOT))
                .filter(spelled -> settings.variable(spelled).isPresent())
                .findFirst();
    }

    private String value(String name) {
        return settings.variable(name).orElse("");
    }

    /** Also registers the proxy's password, which is sent when the proxy asks for it. */
    private HttpHost parse(String variable) {
        Matcher url = PROXY_URL.matcher(value(variable));
        if (!url.matches()) {
            throw invalid(variable);
        }
        try {
            String scheme = Objects.requireNonNullElse(url.group(1), "http");
            int defaultPort = scheme.equalsIgnoreCase("https") ? 443 : 1080;
            HttpHost proxy =
                    new HttpHost(
                            scheme,
                            url.group(4).replaceAll("[\\[\\]]", ""),
                            url.group(5) == null ? defaultPort : Integer.parseInt(url.group(5)));
            if (url.group(2) != null) {
                String password = decode(Objects.requireNonNullElse(url.group(3), ""));
                passwords.setCredentials(
                        new AuthScope(proxy),
                        new UsernamePasswordCredentials(
                                decode(url.group(2)), password.toCharArray()));
            }
            return proxy;
        } catch (IllegalArgumentException _) {
            throw invalid(variable);
        }
    }

    private static String decode(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    /** The message omits the value, which may contain a password. */
    private static StorageException invalid(String variable) {
        return AwsSettings.invalid(
                variable
                        + " is not the URL of an HTTP proxy: set it to http://[USER:PASSWORD@]HOST:PORT, with special characters percent-encoded");
    }
}
