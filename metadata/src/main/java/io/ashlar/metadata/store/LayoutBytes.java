package io.ashlar.metadata.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.metadata.table.Layout;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Converts the values of a {@link Layout} to and from bytes. */
final class LayoutBytes {

    private LayoutBytes() {}

    /** Returns the prefix, followed by the fields of the value. */
    static <T> byte[] write(byte[] prefix, Layout<T> layout, T value) {
        Output out = new Output(prefix);
        layout.write().accept(out, value);
        return out.bytes;
    }

    /** Reads a value whose first field is at an offset. */
    static <T> T read(byte[] bytes, int offset, Layout<T> layout) {
        return layout.read().apply(new Input(ByteBuffer.wrap(bytes).position(offset)));
    }

    private static final class Output implements Layout.Writer {
        private byte[] bytes;

        Output(byte[] prefix) {
            bytes = prefix;
        }

        @Override
        public Layout.Writer number(long value) {
            bytes = Arrays.copyOf(bytes, bytes.length + Long.BYTES);
            ByteBuffer.wrap(bytes).putLong(bytes.length - Long.BYTES, value);
            return this;
        }

        @Override
        public Layout.Writer text(String value) {
            bytes = Keys.join(bytes, Keys.text(value));
            return this;
        }
    }

    private record Input(ByteBuffer rest) implements Layout.Reader {
        @Override
        public long number() {
            return rest.getLong();
        }

        @Override
        public String text() {
            return take(rest.remaining());
        }

        @Override
        public String terminatedText() {
            int end = rest.position();
            while (rest.get(end) != 0) {
                end++;
            }
            String text = take(end - rest.position());
            rest.position(end + 1);
            return text;
        }

        private String take(int length) {
            byte[] text = new byte[length];
            rest.get(text);
            return new String(text, UTF_8);
        }
    }
}
