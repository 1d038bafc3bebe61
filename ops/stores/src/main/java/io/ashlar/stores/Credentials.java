package io.ashlar.stores;

import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;

/**
 * Supplies the AWS credentials for one open store. It selects their source when the first request
 * needs them. Thread-safe.
 */
final class Credentials implements AwsCredentialsProvider {

    /** No credentials could be obtained, so the request was not sent. */
    static final class Unavailable extends RuntimeException {

        private static final long serialVersionUID = 1L;

        Unavailable(RuntimeException cause) {
            super(cause.getMessage(), cause);
        }
    }

    private final CredentialSources sources;
    private @Nullable AwsCredentialsProvider selected;

    Credentials(CredentialSources sources) {
        this.sources = sources;
    }

    @Override
    public AwsCredentials resolveCredentials() {
        try {
            return provider().resolveCredentials();
        } catch (RuntimeException e) {
            // The SDK's providers throw many exception types, for errors in files, processes, JSON
            // and HTTP.
            invalidate(); // the provider would repeat a refusal for seconds, without asking again
            throw new Unavailable(e);
        }
    }

    private synchronized AwsCredentialsProvider provider() {
        if (selected == null) {
            selected = sources.reloaded().select();
        }
        return selected;
    }

    /**
     * Makes the next request read the AWS config files again, because another program may have
     * renewed a token in them.
     */
    synchronized void invalidate() {
        selected = null;
    }
}
