package io.ashlar.ops.kubernetes.node;

import java.util.Map;

/**
 * What a controller authenticates with.
 *
 * @param options what to append to the kernel's options for a new controller
 * @param attributes a controller has it if sysfs shows one of these values
 * @param advice what to append to the error of a failed connection
 */
record NvmeCredential(String options, Map<String, String> attributes, String advice) {

    static final String SECRET_ATTRIBUTE = "dhchap_secret";
    static final NvmeCredential NONE = new NvmeCredential("", Map.of(), "");

    static NvmeCredential ofSecret(String secret) {
        return new NvmeCredential(
                ",duplicate_connect,dhchap_secret=" + secret,
                Map.of(SECRET_ATTRIBUTE, secret),
                " (the kernel needs NVMe authentication, and the server must not require TLS)");
    }

    /** Before Linux 6.12, sysfs shows only the key that is in use. */
    static NvmeCredential ofPsk(int serial) {
        String shown = "%08x".formatted(serial);
        return new NvmeCredential(
                ",duplicate_connect,tls,tls_key=" + serial,
                Map.of("tls_configured_key", shown, "tls_key", shown),
                " (the node must run tlshd, and the server needs --nvme-tls)");
    }

    @Override
    public String toString() {
        return attributes.keySet().toString();
    }
}
