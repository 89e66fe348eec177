package org.bellwether.server.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import java.io.IOException;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLException;
import org.bellwether.api.Bytes;
import org.bellwether.transport.BadFrameException;

/// Makes received text safe for the log: one line of plain ASCII with a limited length.
final class LogSanitizer {
    private LogSanitizer() {}

    /// Keeps spaces. Characters that could forge a log line or control a terminal become question
    /// marks.
    static String printable(String text) {
        byte[] utf8 = text.getBytes(UTF_8);
        var out = new StringBuilder();
        for (int i = 0; i < Math.min(utf8.length, HandshakeReply.REASON_BYTES_MAX); i++)
            out.append(utf8[i] >= ' ' && utf8[i] < 0x7f ? (char) utf8[i] : '?');
        return out.toString();
    }

    static String printable(byte[] bytes) {
        return Bytes.wrap(bytes).toString();
    }

    static Throwable unwrap(Throwable cause) {
        return cause instanceof DecoderException && cause.getCause() != null
                ? cause.getCause()
                : cause;
    }

    /// Describes why a handshake of TLS has failed.
    static String describeTls(Throwable failed) {
        for (var cause = failed; cause != null; cause = cause.getCause())
            if (cause instanceof CertificateException) return String.valueOf(cause.getMessage());
        return failed instanceof SSLException && !(failed instanceof NotSslRecordException)
                ? printable(String.valueOf(failed.getMessage()))
                : "the connection broke, or the other side does not use it";
    }

    static String describe(Throwable root) {
        return switch (root) {
            case BadFrameException bad -> bad.reason();
            case IOException broken when broken.getMessage() != null -> broken.getMessage();
            default -> root.toString();
        };
    }
}
