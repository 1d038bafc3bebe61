package io.ashlar.stores;

import static io.ashlar.stores.BucketServer.text;
import static io.ashlar.stores.BucketServer.withHeader;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpHandler;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The proxy variables. A second bucket serves as the proxy, because it accepts absolute URLs. */
@Tag("long")
class ProxiesTest extends OnBucket {

    private BucketServer proxy;

    @BeforeEach
    void startProxy() throws IOException {
        proxy = new BucketServer("vault");
        environment.put("AWS_MAX_ATTEMPTS", "1");
    }

    @AfterEach
    void stopProxy() {
        proxy.close();
    }

    private boolean usesProxy() {
        int before = proxy.requests().size();
        open().delete("a");
        return proxy.requests().size() > before;
    }

    @Test
    void usesTheProxyOfTheEndpointsScheme() {
        environment.put("https_proxy", proxy.url());
        assertFalse(usesProxy());
        environment.put("ALL_PROXY", proxy.url().replace("http", "socks5"));
        assertFalse(usesProxy());
        for (String name : List.of("ALL_PROXY", "all_proxy", "HTTP_PROXY", "http_proxy")) {
            environment.put(name, proxy.url().replace("http://", ""));
            assertTrue(usesProxy(), name);
            environment.put(name, server.url());
        }
        environment.put("http_proxy", proxy.url() + "/");
        environment.put("NO_PROXY", "example.org, 127.0.0.0/8");
        assertFalse(usesProxy());
        environment.put("no_proxy", "example.org");
        assertTrue(usesProxy());
    }

    @Test
    void noProxyListsDomainsAddressesAndNetworks() {
        for (String list :
                List.of(
                        "*",
                        "Example.ORG",
                        ".example.org.",
                        "a, s3.example.org",
                        "*.example.org",
                        "a|example.org")) {
            assertTrue(NoProxy.matches(list, "s3.example.org"), list);
        }
        for (String list :
                List.of("", ",", "ample.org", "a.s3.example.org", "s3.example", "0.0.0.0/0")) {
            assertFalse(NoProxy.matches(list, "s3.example.org"), list);
        }
        for (String list : List.of("192.0.2.130", "192.0.2.128/25", "192.0.*")) {
            assertTrue(NoProxy.matches(list, "192.0.2.130"), list);
        }
        for (String list :
                List.of("2.130", "192.0.2.0/25", "192.0.2.130/33", "192.0.2.0/x", "::/0")) {
            assertFalse(NoProxy.matches(list, "192.0.2.130"), list);
        }
        assertTrue(NoProxy.matches("2001:db8::/32", "[2001:DB8::1]"));
        assertFalse(NoProxy.matches("2001:db8::2", "[2001:db8::1]"));
    }

    @Test
    void theJavaPropertiesOverrideTheVariables() {
        environment.put("http_proxy", server.url());
        System.setProperty("http.proxyHost", "127.0.0.1");
        System.setProperty("http.proxyPort", Integer.toString(URI.create(proxy.url()).getPort()));
        try {
            assertTrue(usesProxy());
        } finally {
            System.clearProperty("http.proxyHost");
            System.clearProperty("http.proxyPort");
        }
    }

    @Test
    void authenticatesAnUploadWithADecodedPassword() {
        String expected =
                "Basic "
                        + Base64.getEncoder()
                                .encodeToString("me:p@s+s".getBytes(StandardCharsets.UTF_8));
        HttpHandler challenge =
                withHeader("Proxy-Authenticate", "Basic realm=\"proxy\"", text(407, ""));
        proxy.next(
                10,
                exchange -> {
                    if (expected.equals(
                            exchange.getRequestHeaders().getFirst("Proxy-Authorization"))) {
                        proxy.serve(exchange);
                    } else {
                        challenge.handle(exchange);
                    }
                });
        environment.put("http_proxy", proxy.url().replace("//", "//me:p%40s+s@"));
        open().write("a", new byte[100_000]);
        assertEquals(Set.of("nightly/a"), proxy.objects().keySet());
        environment.put("http_proxy", proxy.url().replace("//", "//me:wrong@"));
        fails(
                ErrorCode.UNAVAILABLE,
                () -> open().delete("a"),
                "through the proxy " + proxy.url(),
                "password");
    }

    @Test
    void asksTheProxyForATunnelToAnHttpsEndpoint() throws Exception {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            FutureTask<String> request = new FutureTask<>(() -> refuse(listener));
            Thread.ofVirtual().start(request);
            proxy.close();
            environment.put("AWS_ENDPOINT_URL", proxy.url().replace("http", "https"));
            environment.put("http_proxy", server.url());
            fails(ErrorCode.UNAVAILABLE, () -> open().delete("a"), "https_proxy is not set");
            environment.put("https_proxy", "127.0.0.1:" + listener.getLocalPort());
            fails(ErrorCode.UNAVAILABLE, () -> open().delete("a"), "through the proxy");
            assertEquals(proxy.url().replace("http://", "CONNECT ") + " HTTP/1.1", request.get());
        }
    }

    /** Refuses one request, and returns its first line. */
    private static String refuse(ServerSocket listener) throws IOException {
        try (Socket socket = listener.accept()) {
            BufferedReader in =
                    new BufferedReader(
                            new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            List<String> head = in.lines().takeWhile(line -> !line.isEmpty()).toList();
            socket.getOutputStream()
                    .write(
                            "HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n"
                                    .getBytes(StandardCharsets.UTF_8));
            return head.getFirst();
        }
    }

    @Test
    void namesAProxyThatIsNotValidWithoutItsPassword() {
        for (String url :
                List.of(
                        "socks5://me:hidden@127.0.0.1:1",
                        "me:hidden@127.0.0.1:99999",
                        "me:hidden%@127.0.0.1:1")) {
            environment.put("http_proxy", url);
            StorageException e = assertThrows(StorageException.class, this::open);
            assertTrue(
                    e.toString().contains("http_proxy") && !e.toString().contains("hidden"),
                    e::toString);
        }
        environment.put("no_proxy", "*");
        assertFalse(usesProxy());
    }
}
