package org.bellwether.lua.value;

/// The name of a chunk.
///
/// @param source the name as it was given, such as `@user_script`
/// @param display the name in messages, such as `user_script` or `[string "return 1"]`
public record ChunkName(String source, String display) {
    private static final int RUNTIME_WIDTH = 60;
    private static final int SYNTAX_WIDTH = 80;

    public static ChunkName of(String source) {
        return new ChunkName(source, shorten(source, RUNTIME_WIDTH));
    }

    /// Returns the name in syntax errors, where Lua allows more characters.
    public String displayInSyntaxErrors() {
        return shorten(source, SYNTAX_WIDTH);
    }

    private static String shorten(String source, int width) {
        if (source.startsWith("=")) {
            return source.substring(1, Math.min(source.length(), width));
        }
        if (source.startsWith("@")) {
            int room = width - 8;
            return source.length() - 1 > room
                    ? "..." + source.substring(source.length() - room)
                    : source.substring(1);
        }
        int end = 0;
        while (end < Math.min(source.length(), width - 17) && source.charAt(end) != '\n'
                && source.charAt(end) != '\r') {
            end++;
        }
        return "[string \"" + source.substring(0, end) + (end < source.length() ? "..." : "")
                + "\"]";
    }
}
