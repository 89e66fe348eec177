package org.bellwether.bench.run;

import java.util.Collections;
import java.util.Locale;
import java.util.Map;

/// A chart in SVG with one bar for each ratio, and a line at 1.
final class RatioChart {
    private static final int WIDTH = 680;
    private static final int BARS_AT = 210;
    private static final int BARS_WIDTH = 410;
    private static final int TOP = 56;
    private static final int ROW = 20;

    private RatioChart() {}

    /// @param base names the line
    static String svg(String title, String base, Map<String, Double> ratios) {
        double unit = BARS_WIDTH / Math.max(1.25, Collections.max(ratios.values()));
        int bottom = TOP + ROW * ratios.size();
        var svg = new StringBuilder(String.format(Locale.ROOT, """
                <svg xmlns="http://www.w3.org/2000/svg" width="%1$d" height="%2$d" role="img"
                  viewBox="0 0 %1$d %2$d" font-family="sans-serif" font-size="13" fill="#1f2328">
                <title>%3$s</title>
                <rect width="%1$d" height="%2$d" rx="6" fill="#fff"/>
                <text x="12" y="22" font-weight="bold">%3$s</text>
                <path d="M%4$.0f %5$dV%6$d" stroke="#8c959f" stroke-dasharray="4 3"/>
                <text x="%4$.0f" y="%7$d" text-anchor="middle">%8$s</text>
                """, WIDTH, bottom + 10, escape(title), BARS_AT + unit, TOP - 6, bottom, TOP - 10,
                escape(base)));
        int y = TOP;
        for (var each : ratios.entrySet()) {
            double ratio = each.getValue();
            svg.append(
                    String.format(Locale.ROOT,
                            """
                                    <text x="%d" y="%d" text-anchor="end">%s</text>
                                    <rect x="%d" y="%d" width="%.0f" height="14" fill="#2166ac"/>
                                    <text x="%.0f" y="%d" stroke="#fff" stroke-width="4" paint-order="stroke">%.2f</text>
                                    """,
                            BARS_AT - 8, y + 12, escape(each.getKey()), BARS_AT, y, unit * ratio,
                            BARS_AT + unit * ratio + 6, y + 12, ratio));
            y += ROW;
        }
        return svg.append("</svg>\n").toString();
    }

    private static String escape(String markdown) {
        return markdown.replace("`", "").replace("&", "&amp;").replace("<", "&lt;");
    }
}
