package org.bellwether.lua.library;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Locale;
import org.bellwether.lua.value.LuaArguments;
import org.bellwether.lua.value.LuaBuffer;
import org.bellwether.lua.value.LuaNumbers;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;

/// `string.format`, with the results of the GNU C library.
final class StringFormatter {
    private static final String FLAGS = "-+ #0";
    /// Lua copies a string of this length without formatting it, zero bytes included.
    private static final int LONG_STRING = 100;

    private final LuaArguments arguments;
    private final LuaState state;
    private final byte[] template;
    private final LuaBuffer output;
    private int at;
    /// A bit for each flag of the current conversion.
    private int flags;
    private int width;
    /// Negative if the conversion has none.
    private int precision;

    private StringFormatter(LuaArguments arguments) {
        this.arguments = arguments;
        this.state = arguments.state();
        this.template = arguments.string(1).bytes();
        this.output = new LuaBuffer(state);
    }

    static Object format(LuaArguments arguments) {
        return new StringFormatter(arguments).formatAll();
    }

    private LuaString formatAll() {
        state.chargeSteps(2 + template.length / 4);
        int argument = 1;
        while (at < template.length) {
            int character = template[at++];
            if (character != '%' || accept('%')) {
                output.append(character);
            } else if (++argument > arguments.count()) {
                throw arguments.bad(argument, "no value");
            } else {
                readModifiers();
                convert(argument);
            }
        }
        return output.finish();
    }

    private int peek() {
        return at < template.length ? template[at] & 0xff : 0;
    }

    private boolean accept(char character) {
        boolean found = peek() == character;
        at += found ? 1 : 0;
        return found;
    }

    private boolean has(char flag) {
        return (flags & 1 << FLAGS.indexOf(flag)) != 0;
    }

    private void readModifiers() {
        int start = at;
        flags = 0;
        for (; FLAGS.indexOf(peek()) >= 0; at++) {
            flags |= 1 << FLAGS.indexOf(peek());
        }
        if (at - start > FLAGS.length()) {
            throw state.error("invalid format (repeated flags)");
        }
        width = readTwoDigits();
        precision = accept('.') ? readTwoDigits() : -1;
        if (Character.isDigit(peek())) {
            throw state.error("invalid format (width or precision too long)");
        }
        state.chargeSteps(5 + (width + precision) / 4);
    }

    private int readTwoDigits() {
        int value = 0;
        for (int i = 0; i < 2 && Character.isDigit(peek()); i++) {
            value = value * 10 + template[at++] - '0';
        }
        return value;
    }

    private void convert(int argument) {
        char conversion = (char) peek();
        at++;
        switch (conversion) {
            case 'c' -> character(arguments.number(argument));
            case 'd', 'i' -> signed(arguments.wholeNumber(argument));
            case 'o', 'u', 'x', 'X' -> unsigned(conversion,
                    LuaNumbers.toUnsignedLong(arguments.number(argument)));
            case 'e', 'E', 'f', 'g', 'G' -> floating(conversion, arguments.number(argument));
            case 'q' -> quoted(arguments.string(argument));
            case 's' -> string(arguments.string(argument));
            default -> throw state.error(
                    "invalid option '%" + (conversion == 0 ? "" : conversion) + "' to 'format'");
        }
    }

    private void character(double number) {
        int code = LuaNumbers.toInt(number) & 0xff;
        if (code != 0) {
            pad("", String.valueOf((char) code), false);
        } else if (!has('-')) {
            // The zero byte ends the text in C, so only the padding before it remains.
            output.append(" ".repeat(Math.max(0, width - 1)));
        }
    }

    private void signed(long number) {
        String digits = Long.toUnsignedString(number < 0 ? -number : number);
        pad(sign(number < 0), withPrecision(digits), precision < 0);
    }

    private void unsigned(char conversion, long number) {
        state.chargeSteps(4);
        String digits = withPrecision(switch (conversion) {
            case 'o' -> Long.toOctalString(number);
            case 'u' -> Long.toUnsignedString(number);
            case 'x' -> Long.toHexString(number);
            default -> Long.toHexString(number).toUpperCase(Locale.ROOT);
        });
        String prefix = "";
        if (has('#') && conversion == 'o') {
            prefix = digits.startsWith("0") ? "" : "0";
        } else if (has('#') && conversion != 'u' && number != 0) {
            prefix = "0" + conversion;
        }
        pad(prefix, digits, precision < 0);
    }

    private String withPrecision(String digits) {
        if (precision == 0 && digits.equals("0")) {
            return "";
        }
        return precision > digits.length()
                ? "0".repeat(precision - digits.length()) + digits
                : digits;
    }

    private void floating(char conversion, double number) {
        int digits = precision < 0 ? 6 : precision;
        double magnitude = Math.abs(number);
        String text;
        if (Double.isFinite(number)) {
            state.chargeSteps(LuaNumbers.formatSteps(number) + 2L * digits);
            text = switch (conversion) {
                case 'f' -> LuaNumbers.fixed(magnitude, digits, has('#'));
                case 'e', 'E' -> LuaNumbers.scientific(magnitude, digits, has('#'));
                default -> LuaNumbers.general(magnitude, digits, has('#'));
            };
        } else {
            text = Double.isNaN(number) ? "nan" : "inf";
        }
        pad(sign(LuaNumbers.isNegative(number)),
                conversion < 'a' ? text.toUpperCase(Locale.ROOT) : text, Double.isFinite(number));
    }

    private String sign(boolean negative) {
        if (negative) {
            return "-";
        }
        return has('+') ? "+" : has(' ') ? " " : "";
    }

    private void string(LuaString text) {
        if (precision < 0 && text.length() >= LONG_STRING) {
            output.append(text);
            return;
        }
        int limit = precision < 0 ? text.length() : Math.min(precision, text.length());
        int end = 0;
        while (end < limit && text.bytes()[end] != 0) {
            end++;
        }
        state.chargeSteps(end / 8);
        pad("", new String(text.bytes(), 0, end, ISO_8859_1), false);
    }

    private void quoted(LuaString text) {
        state.chargeSteps(text.length() / 2);
        output.append('"');
        for (byte character : text.bytes()) {
            switch (character) {
                case '"', '\\', '\n' -> {
                    output.append('\\');
                    output.append(character);
                }
                case '\r' -> output.append("\\r");
                case 0 -> output.append("\\000");
                default -> output.append(character);
            }
        }
        output.append('"');
    }

    private void pad(String prefix, String body, boolean allowsZeros) {
        int missing = Math.max(0, width - prefix.length() - body.length());
        if (missing == 0 || has('-')) {
            output.append(prefix);
            output.append(body);
            output.append(" ".repeat(missing));
        } else if (allowsZeros && has('0')) {
            output.append(prefix + "0".repeat(missing) + body);
        } else {
            output.append(" ".repeat(missing) + prefix + body);
        }
    }
}
