package org.bellwether.text;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/// The rule by which configuration, password, token and certificate files are read, and the values of variables.
///
/// A file is UTF-8, or UTF-16 with a byte order mark, as Windows PowerShell writes it. The mark is not a part of the text. Spaces
/// around a value are not a part of it, and neither is one pair of quotes. That includes the no-break spaces and the curved
/// quotes that come with text from a web page or a word processor. A backslash has no special meaning.
///
/// `build/jvm.sh` reads two options before the JVM starts, and follows the same rule.
public final class SavedText {
    /// Stands for bytes that are not text.
    private static final char MALFORMED = '\uFFFD';
    public static final char BYTE_ORDER_MARK = '\uFEFF';
    private static final char ZERO_WIDTH_SPACE = '\u200B';
    /// Each opening quote is above its closing quote.
    private static final String OPENING_QUOTES = "\"'“‘„";
    private static final String CLOSING_QUOTES = "\"'”’“";

    private SavedText() {}

    /// Returns the text of a file, as [#decode] does.
    ///
    /// @throws IOException also if the file is larger than `bytesMax`
    public static String read(Path file, int bytesMax) throws IOException {
        try (var in = Files.newInputStream(file)) {
            var content = in.readNBytes(bytesMax + 1);
            if (content.length > bytesMax)
                throw new IOException("it is over the limit of " + bytesMax + " bytes");
            return decode(content);
        }
    }

    /// Returns the text without its byte order mark. Check the parts that are used with [#isText]: a comment may be in any
    /// encoding.
    public static String decode(byte[] content) {
        boolean isUtf16 = content.length >= 2
                && (content[0] == (byte) 0xff && content[1] == (byte) 0xfe
                        || content[0] == (byte) 0xfe && content[1] == (byte) 0xff);
        var text = new String(content, isUtf16 ? UTF_16 : UTF_8);
        return text.indexOf(BYTE_ORDER_MARK) == 0 ? text.substring(1) : text;
    }

    /// Whether this part of a file was text in one of the two encodings.
    public static boolean isText(String decoded) {
        return decoded.indexOf(MALFORMED) < 0 && decoded.indexOf('\0') < 0;
    }

    /// Returns the text without the spaces and the quotes around it. Spaces within the quotes stay.
    public static String value(String written) {
        var text = strip(written);
        return !text.isEmpty() && closingQuote(text) == text.length() - 1
                ? text.substring(1, text.length() - 1)
                : text;
    }

    /// Returns a [#value] in which case and further spaces have no meaning, such as a size or `yes`, in lower case.
    public static String keyword(String written) {
        return strip(value(written)).toLowerCase(Locale.ROOT);
    }

    public static String strip(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isSpace(text.charAt(start)))
            start++;
        while (end > start && isSpace(text.charAt(end - 1)))
            end--;
        return text.substring(start, end);
    }

    public static boolean isSpace(char character) {
        return Character.isWhitespace(character) || Character.isSpaceChar(character)
                || character == ZERO_WIDTH_SPACE || character == BYTE_ORDER_MARK;
    }

    public static boolean beginsWithQuote(String text) {
        return !text.isEmpty() && OPENING_QUOTES.indexOf(text.charAt(0)) >= 0;
    }

    /// Returns the index of the quote that closes the one at the beginning; -1 if either is missing.
    public static int closingQuote(String text) {
        return beginsWithQuote(text)
                ? text.indexOf(CLOSING_QUOTES.charAt(OPENING_QUOTES.indexOf(text.charAt(0))), 1)
                : -1;
    }
}
