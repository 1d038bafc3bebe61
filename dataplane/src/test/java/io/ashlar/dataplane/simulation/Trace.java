package io.ashlar.dataplane.simulation;

import java.util.ArrayList;
import java.util.List;

/** A ring buffer of the latest events, which are formatted only on demand. */
final class Trace {

    private record Line(long at, String where, Object what) {}

    private final Line[] lines;
    private final EventQueue eventQueue;
    private int next;

    Trace(EventQueue eventQueue, int length) {
        this.eventQueue = eventQueue;
        lines = new Line[length];
    }

    void add(String where, Object what) {
        lines[next++ % lines.length] = new Line(eventQueue.now(), where, what);
    }

    List<String> text() {
        List<String> text = new ArrayList<>();
        for (int i = Math.max(0, next - lines.length); i < next; i++) {
            Line line = lines[i % lines.length];
            text.add("%s %-10s %s".formatted(Nanos.text(line.at), line.where, line.what));
        }
        return text;
    }
}
