package io.ashlar.dataplane.server.attach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.Proxies;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.DelegatingVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.dataplane.volume.Together;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A request gets one reply, whatever the layers below do. */
final class SingleReplyVolumeTest {

    private final List<String> replies = new ArrayList<>();

    private <T> Reply<T> recorded() {
        return Reply.of(_ -> replies.add("done"), (code, _) -> replies.add(code.name()));
    }

    /** Answers every request three times. */
    private static AttachedVolume repeating() {
        return Proxies.of(
                AttachedVolume.class,
                (_, _, arguments) -> {
                    if (arguments != null) {
                        Reply<?> reply = (Reply<?>) arguments[arguments.length - 1];
                        reply.failed(ErrorCode.UNAVAILABLE, "first");
                        Reply.class.getMethod("done", Object.class).invoke(reply, Done.DONE);
                        reply.failed(ErrorCode.IO, "third");
                    }
                    return new ExportInfo("db", 4096, Optional.empty());
                });
    }

    @Test
    void onlyTheFirstReplyToAnyRequestReachesTheFrontEnd() {
        AttachedVolume volume = new SingleReplyVolume(repeating());

        volume.read(0, 1, recorded());
        volume.write(0, new byte[1], false, recorded());
        volume.zero(0, 1, false, false, recorded());
        volume.trim(0, 1, false, recorded());
        volume.flush(recorded());
        volume.allocation(0, 1, recorded());
        volume.changes("monday", 0, 1, recorded());
        volume.arrive(recorded());

        assertEquals(Collections.nCopies(8, "UNAVAILABLE"), replies);
    }

    /** An inherited default method would silently hide the wrapped volume's own. */
    @Test
    void delegatesEveryMethod() throws NoSuchMethodException {
        for (Method method : AttachedVolume.class.getMethods()) {
            Method own =
                    SingleReplyVolume.class.getMethod(method.getName(), method.getParameterTypes());
            boolean hasReply = List.of(method.getParameterTypes()).contains(Reply.class);
            assertEquals(
                    hasReply ? SingleReplyVolume.class : DelegatingVolume.class,
                    own.getDeclaringClass(),
                    method.getName());
        }
    }

    @Test
    void aPartThatIsAnsweredTwiceDoesNotCompleteTheWhole() {
        Reply<Done> part = new Together<>(2, Done.DONE, recorded()).part();
        part.done(Done.DONE);

        assertThrows(IllegalStateException.class, () -> part.done(Done.DONE));
        assertEquals(List.of(), replies);
    }
}
