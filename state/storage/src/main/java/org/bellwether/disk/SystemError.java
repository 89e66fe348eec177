package org.bellwether.disk;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.Charset;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Errors of the operating system that a program must tell from all others. Java reports them only
/// as text, which the C library translates into the language of the process (`LANG`).
public enum SystemError {
    NO_SPACE(28, "No space left on device"), //
    QUOTA_EXCEEDED(122, "Disk quota exceeded"), //
    TOO_MANY_FILES(24, "Too many open files"), //
    TOO_MANY_FILES_IN_SYSTEM(23, "Too many open files in system"), //
    NO_MEMORY(12, "Cannot allocate memory"), //
    NO_BUFFER_SPACE(105, "No buffer space available");

    private static final int TEXT_BYTES_MAX = 1024;
    /// The first one that is set decides about the language.
    private static final List<String> LANGUAGE_VARIABLES = List.of("LC_ALL", "LC_MESSAGES", "LANG");

    /// On Linux.
    private final int number;
    private final String english;
    @SuppressWarnings("ImmutableEnumChecker") // A cache, filled once.
    private @Nullable String translated;

    SystemError(int number, String english) {
        this.number = number;
        this.english = english;
    }

    /// Whether the message of an exception says that there is no space on a disk, or no more for
    /// this user or directory.
    public static boolean isDiskFull(@Nullable String message) {
        return NO_SPACE.isIn(message) || QUOTA_EXCEEDED.isIn(message);
    }

    /// Whether the message of an exception names one of these errors.
    public static boolean isAnyIn(@Nullable String message, SystemError... errors) {
        return Stream.of(errors).anyMatch(error -> error.isIn(message));
    }

    /// Whether the number of an error belongs to one of these.
    public static boolean isAnyOf(int number, SystemError... errors) {
        return Stream.of(errors).anyMatch(error -> error.number == number);
    }

    /// Asks the C library for all texts, which takes about 100 ms if they are not English. Later it may
    /// be impossible, because it needs a free file descriptor.
    public static void load() {
        for (var error : values())
            error.translated();
    }

    private boolean isIn(@Nullable String message) {
        return message != null && (message.contains(english) || message.contains(translated()));
    }

    private synchronized String translated() {
        var known = translated;
        if (known == null) {
            boolean isLinux = System.getProperty("os.name").equals("Linux");
            known = isLinux && !speaksEnglish() ? translate() : english;
            translated = known;
        }
        return known;
    }

    private static boolean speaksEnglish() {
        var locale = LANGUAGE_VARIABLES.stream().map(System::getenv)
                .filter(value -> value != null && !value.isEmpty()).findFirst().orElse("C");
        var preferred = System.getenv().getOrDefault("LANGUAGE", "");
        return locale.equals("C") || locale.startsWith("C.") || locale.equals("POSIX")
                || locale.startsWith("en") && (preferred.isEmpty() || preferred.startsWith("en"));
    }

    @SuppressWarnings("restricted")
    private String translate() {
        try {
            var linker = Linker.nativeLinker();
            var strerror = linker.downcallHandle(linker.defaultLookup().findOrThrow("strerror"),
                    FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
            var text = (MemorySegment) strerror.invokeExact(number);
            // Java decodes the messages of exceptions in the same way.
            var charset = Charset.forName(System.getProperty("sun.jnu.encoding"));
            return text.reinterpret(TEXT_BYTES_MAX).getString(0, charset);
        } catch (Throwable unavailable) {
            return english;
        }
    }
}
