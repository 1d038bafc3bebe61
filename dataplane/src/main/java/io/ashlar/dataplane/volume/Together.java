package io.ashlar.dataplane.volume;

import io.ashlar.common.error.ErrorCode;
import java.util.function.Consumer;

/**
 * Several parts, one answer: calls {@code reply} when all parts are done, or once all are answered
 * and one of them failed. So after a failure nothing is under way that could land on what the
 * client does next.
 *
 * @param <T> the result
 */
public final class Together<T> {

    private final Reply<T> reply;
    private final T result;
    private int open;
    private boolean failed;
    private ErrorCode code = ErrorCode.IO;
    private String message = "";

    /** {@code result} is the answer if no part fails; the parts may fill it. */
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

    /** The answer to one part. */
    public <P> Reply<P> part() {
        return part(_ -> {});
    }

    /** The same; {@code keep} puts what the part has brought into the result. */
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

            // A second reply would count for another part, whose result is still missing.
            private void end() {
                if (over) {
                    throw new IllegalStateException("a second reply to a part of a request");
                }
                over = true;
            }
        };
    }
}
