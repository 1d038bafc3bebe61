package io.ashlar.ops.report;

import io.ashlar.common.config.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** A text table with a heading line and left-aligned columns separated by two spaces. */
public final class TextTable {

    private final List<List<String>> lines = new ArrayList<>();
    private final int columns;
    private final int[] widths;

    public TextTable(String... headings) {
        columns = headings.length;
        widths = new int[columns];
        lines.add(List.of(headings));
    }

    /** Adds a row. An empty cell is shown as a dash, so that scripts can count columns. */
    public TextTable row(Object... cells) {
        if (cells.length != columns) {
            throw new IllegalArgumentException(cells.length + " cells for " + columns + " columns");
        }
        List<String> line = new ArrayList<>();
        for (Object cell : cells) {
            String text = Printable.line(cell.toString());
            line.add(text.isEmpty() ? "-" : text);
        }
        lines.add(line);
        return this;
    }

    /** Whether it has only its headings. */
    public boolean isEmpty() {
        return lines.size() == 1;
    }

    /** Returns the lines added since the last call. Columns never shrink between calls. */
    public String take() {
        String text = toString();
        lines.clear();
        return text;
    }

    @Override
    public String toString() {
        for (List<String> line : lines) {
            for (int i = 0; i < columns; i++) {
                widths[i] = Math.max(widths[i], line.get(i).length());
            }
        }
        return lines.stream().map(this::pad).collect(Collectors.joining("\n"));
    }

    private String pad(List<String> line) {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < widths.length; i++) {
            out.append(line.get(i)).repeat(' ', widths[i] - line.get(i).length() + 2);
        }
        return out.toString().stripTrailing();
    }
}
