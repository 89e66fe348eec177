package org.bellwether.bench.run;

import java.util.List;
import java.util.Locale;

/// A table in Markdown: a column of names, and columns of figures.
final class ResultTable {
    private final StringBuilder text = new StringBuilder();

    ResultTable(List<String> heads) {
        add(heads);
        text.append("|---|").append("---:|".repeat(heads.size() - 1)).append('\n');
    }

    ResultTable(String... heads) {
        this(List.of(heads));
    }

    ResultTable add(List<String> cells) {
        text.append('|').append(String.join("|", cells)).append("|\n");
        return this;
    }

    ResultTable add(String... cells) {
        return add(List.of(cells));
    }

    static String whole(Spread figure) {
        return figure.format(ResultTable::whole);
    }

    static String whole(double figure) {
        return format("%,.0f", figure);
    }

    static String tenths(Spread figure) {
        return figure.format(ResultTable::tenths);
    }

    static String tenths(double figure) {
        return format("%.1f", figure);
    }

    static String hundredths(Spread figure) {
        return figure.format(ResultTable::hundredths);
    }

    static String hundredths(double figure) {
        return format("%.2f", figure);
    }

    private static String format(String pattern, double figure) {
        return Double.isNaN(figure) ? "–" : String.format(Locale.ROOT, pattern, figure);
    }

    @Override
    public String toString() {
        return text.toString().stripTrailing();
    }
}
