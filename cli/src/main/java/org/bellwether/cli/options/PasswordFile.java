package org.bellwether.cli.options;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.cli.terminal.FailureReason;
import org.bellwether.server.security.Secrets;

/// Reads a password or a token: the first line of a file, without its LF or CRLF.
public final class PasswordFile {
    private static final int BYTES_MAX = Limits.RESP_STRANGER_ARGUMENT_BYTES_MAX;

    private PasswordFile() {}

    /// Returns the line as text, without the byte order mark that some editors write.
    ///
    /// @throws Failure if it is missing, too long, or not UTF-8
    public static String text(Path file) {
        var bytes = read(file);
        var text = bytes.toUtf8();
        if (!Bytes.utf8(text).equals(bytes) || text.contains("\0"))
            throw new Failure(Exit.USAGE, file + " is not a text in UTF-8");
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /// Returns a password that a user will get.
    ///
    /// @throws Failure if it is too short, or as [#text]
    public static String newPassword(Path file) {
        var password = text(file);
        try {
            Secrets.requireFit(password);
            return password;
        } catch (IllegalArgumentException unfit) {
            throw new Failure(Exit.USAGE, file + ": " + unfit.getMessage());
        }
    }

    /// Returns the bytes of the line as they are.
    ///
    /// @throws Failure if the password is missing, or longer than the limit for arguments of clients before AUTH
    public static Bytes read(Path file) {
        var password = line(file);
        if (password.length == 0)
            throw new Failure(Exit.USAGE, "there is no password in " + file);
        if (password.length > BYTES_MAX) {
            throw new Failure(Exit.USAGE, "the password in " + file
                    + " is over the limit of " + BYTES_MAX + " bytes");
        }
        return Bytes.wrap(password);
    }

    private static byte[] line(Path file) {
        byte[] read;
        try (var in = Files.newInputStream(file)) {
            read = in.readNBytes(BYTES_MAX + 2);
        } catch (IOException broken) {
            throw new Failure(Exit.USAGE, "cannot read " + file + ": " + FailureReason.of(broken));
        }
        int end = 0;
        while (end < read.length && read[end] != '\n')
            end++;
        boolean carriageReturn = end < read.length && end > 0 && read[end - 1] == '\r';
        return Arrays.copyOf(read, carriageReturn ? end - 1 : end);
    }
}
