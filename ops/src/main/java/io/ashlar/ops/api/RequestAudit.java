package io.ashlar.ops.api;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.AuditSummary;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.AuditEntry;
import io.ashlar.metadata.model.Caller;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.ops.api.http.Request;
import io.ashlar.ops.work.PeriodicTask;
import java.time.Duration;

/** Sends the sign-ins and the refusals of an API instance to the audit log. Thread-safe. */
final class RequestAudit implements AutoCloseable {

    private final AuditSummary signIns = AuditSummary.ofSignIns();
    private final AuditSummary refusals = AuditSummary.ofRefusals();
    private final PeriodicTask reports;

    RequestAudit(MetadataClient group) {
        reports =
                PeriodicTask.every(
                        "record sign-ins and refusals",
                        Duration.ofSeconds(1),
                        () -> {
                            signIns.report(group, System.nanoTime());
                            refusals.report(group, System.nanoTime());
                        });
    }

    void start() {
        reports.start();
    }

    void authenticated(Request request, TokenRow token) {
        signIns.add(
                new AuditEntry(
                        AuditEntry.Kind.CHANGE,
                        actor(token),
                        request.source(),
                        "api.sign-in",
                        token.name(),
                        AuditEntry.OK,
                        "",
                        1),
                System.nanoTime());
    }

    /** Records no part of the request, which may have a secret in the wrong place. */
    void unauthenticated(Request request) {
        refusals.add(
                AuditEntry.refusal(
                        AuditEntry.ANONYMOUS,
                        request.source(),
                        "api.sign-in",
                        "",
                        ErrorCode.DENIED,
                        ""),
                System.nanoTime());
    }

    void denied(Request request, TokenRow token, String reason) {
        refusals.add(
                AuditEntry.refusal(
                        actor(token),
                        request.source(),
                        "api.request",
                        request.method() + " " + request.path(),
                        ErrorCode.DENIED,
                        reason),
                System.nanoTime());
    }

    private static String actor(TokenRow token) {
        return Caller.TOKEN + token.name();
    }

    @Override
    public void close() {
        reports.close();
    }
}
