package org.bellwether.api;

/// **Internal:** not for applications.
///
/// Parses numbers that people and other programs type. The methods of `Integer` and `Long` would also accept the digits of
/// other scripts, which Redis clients cannot use.
public final class AsciiNumbers {
    private static final int ASCII_MAX = 0x7f;

    private AsciiNumbers() {}

    /// @throws NumberFormatException if the text is no number, or too large
    public static int parseInt(String text) {
        return Integer.parseInt(ascii(text));
    }

    /// @throws NumberFormatException if the text is no number, or too large
    public static long parseLong(String text) {
        return Long.parseLong(ascii(text));
    }

    private static String ascii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > ASCII_MAX)
                throw new NumberFormatException("not in ASCII: '" + text + "'");
        }
        return text;
    }
}
