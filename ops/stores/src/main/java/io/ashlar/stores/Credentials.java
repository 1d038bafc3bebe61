package io.ashlar.stores;

import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;

/**
 * The credentials of one open store. Their source is selected at the first request. Thread-safe.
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
            // The SDK's providers throw many types: for files, processes, JSON and HTTP.
            throw new Unavailable(e);
        }
    }

    private synchronized AwsCredentialsProvider provider() {
        if (selected == null) {
            selected = sources.reloaded().select();
        }
        return selected;
    }

    /** The next request reads the files again: another program may have renewed a token in them. */
    synchronized void invalidate() {
        selected = null;
    }
}
