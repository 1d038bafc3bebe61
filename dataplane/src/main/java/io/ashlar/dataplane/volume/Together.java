package io.ashlar.dataplane.volume;

import io.ashlar.common.error.ErrorCode;
import java.util.function.Consumer;

/**
 * Joins the replies to the parts of a request into one reply. It waits for all parts even if one
 * fails. Otherwise a part that is still in flight could overwrite the client's next write.
 *
 * @param <T> the type of the result
 */
public final class Together<T> {

    private final Reply<T> reply;
    private final T result;
    private int open;
    private boolean failed;
    private ErrorCode code = ErrorCode.IO;
    private String message = "";

    /**
     * Creates a join that replies with {@code result} if no part fails. The parts may fill it in.
     */
    public Together(int parts, T result, Reply<T> reply) {
        this.open = parts;
        this.result = result;
        this.reply = reply;
    }

    private void failed(ErrorCode why, String text) {
        failed = true;
        code = why;
        message = text;
        answered();
    }

    private void answered() {
        if (--open > 0) {
            return;
        }
        if (failed) {
            reply.failed(code, message);
        } else {
            reply.done(result);
        }
    }

    /** Returns the reply for one part. */
    public <P> Reply<P> part() {
        return part(_ -> {});
    }

    /** Returns the reply for one part. {@code keep} stores the part's value in the result. */
    public <P> Reply<P> part(Consumer<P> keep) {
        return new Reply<>() {
            private boolean over;

            @Override
            public void done(P got) {
                end();
                keep.accept(got);
                answered();
            }

            @Override
            public void failed(ErrorCode why, String text) {
                end();
                Together.this.failed(why, text);
            }

            // A second reply to this part would be counted as the reply to another part, whose
            // result is still missing.
            private void end() {
                if (over) {
                    throw new IllegalStateException("a second reply to a part of a request");
                }
                over = true;
            }
        };
    }
}
