package io.ashlar.stores;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Matches hosts against the list in {@code no_proxy}. It never resolves a name. */
final class NoProxy {

    private static final Pattern NETWORK = Pattern.compile("([^/]+)(?:/([0-9]{1,3}))?");

    private NoProxy() {}

    static boolean matches(String list, String host) {
        String name = plain(host);
        Optional<byte[]> address = address(name);
        return Arrays.stream(list.split("[,|\\s]+"))
                .map(NoProxy::plain)
                .filter(entry -> !entry.isEmpty())
                .anyMatch(entry -> matches(entry, name, address));
    }

    private static boolean matches(String entry, String name, Optional<byte[]> address) {
        if (entry.contains("*")) {
            return name.matches(Pattern.quote(entry).replace("*", "\\E.*\\Q"));
        }
        return address.map(bytes -> contains(entry, bytes))
                .orElseGet(() -> name.equals(entry) || name.endsWith("." + entry));
    }

    /** Removes the brackets of an IPv6 address, and a leading or trailing dot. */
    private static String plain(String host) {
        return host.toLowerCase(Locale.ROOT).replaceAll("^\\.|\\.$|[\\[\\]]", "");
    }

    private static boolean contains(String entry, byte[] address) {
        Matcher network = NETWORK.matcher(entry);
        if (!network.matches()) {
            return false;
        }
        int bits = address.length * Byte.SIZE;
        int prefix = network.group(2) == null ? bits : Integer.parseInt(network.group(2));
        return prefix <= bits
                && address(network.group(1))
                        .filter(base -> base.length == address.length)
                        .filter(base ->
                                new BigInteger(1, base).xor(new BigInteger(1, address)).bitLength()
                                        <= bits - prefix)
                        .isPresent();
    }

    private static Optional<byte[]> address(String text) {
        try {
            return Optional.of(InetAddress.ofLiteral(text).getAddress());
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
