package io.ashlar.metadata.raft.client;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Translates the TLS failures in exceptions from Ratis and gRPC into messages that tell an operator
 * what to fix.
 */
public final class TlsDiagnosis {

    private static final String REJECTED = "the other side refuses the certificate of this one";

    private static final String REMOVED = "this machine was removed from the cluster";

    /** Maps fragments of library and JDK messages to explanations, the most specific first. */
    private static final Map<String, String> TLS = new LinkedHashMap<>();

    static {
        TLS.put("was removed from the cluster", REMOVED);
        TLS.put(
                "not in the list of machines",
                "the other side is not in this machine's list of machines: it was removed, or ashlar-agent does not run here");
        TLS.put("ALERT_CERTIFICATE_EXPIRED", REJECTED + ", which has expired");
        TLS.put("ALERT_UNKNOWN_CA", REJECTED + ": it does not know who signed it");
        TLS.put("ALERT_BAD_CERTIFICATE", REJECTED);
        TLS.put("ALERT_CERTIFICATE", REJECTED);
        TLS.put("ALERT_UNSUPPORTED_CERTIFICATE", REJECTED);
        TLS.put("alert: certificate_expired", REJECTED + ", which has expired");
        TLS.put("alert: unknown_ca", REJECTED + ": it does not know who signed it");
        TLS.put("alert: bad_certificate", REJECTED);
        TLS.put("alert: certificate_", REJECTED);
        TLS.put("alert: unsupported_certificate", REJECTED);
        // BoringSSL's alert for a certificate that the trust manager refuses for any other reason.
        TLS.put("ALERT_INTERNAL_ERROR", REJECTED);
        TLS.put("alert: internal_error", REJECTED);
        TLS.put("CertificateExpiredException", "the certificate of the other side has expired");
        TLS.put(
                "CertificateNotYetValidException",
                "the certificate of the other side is not valid yet: is a clock wrong?");
        TLS.put(
                "No subject alternative",
                "the certificate of the other side does not name its address (subjectAltName)");
        TLS.put(
                "No name matching",
                "the certificate of the other side does not name its address (subjectAltName)");
        TLS.put(
                "unable to find valid certification path",
                "the certificate of the other side is not signed by the authority in ca.pem");
        TLS.put(
                "does not chain with any of the trust anchors",
                "the certificate of the other side is not signed by the authority in ca.pem");
        TLS.put("NotSslRecordException", "the other side does not use TLS, this one does");
        TLS.put("unrecognized SSL message", "the other side does not use TLS, this one does");
        TLS.put("Network closed for unknown reason", "perhaps only one side uses TLS");
    }

    private TlsDiagnosis() {}

    /** Returns the TLS problem behind a failure; empty if it has another cause. */
    public static Optional<String> of(Throwable failure) {
        StringBuilder all = new StringBuilder();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            all.append(cause).append('\n');
        }
        return TLS.entrySet().stream()
                .filter(known -> all.indexOf(known.getKey()) >= 0)
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /** Whether a diagnosis says that the other side refuses a certificate that is valid. */
    public static boolean isRefusalWithoutFault(String diagnosis) {
        return diagnosis.equals(REJECTED) || diagnosis.equals(REMOVED);
    }
}
