package org.bellwether.http.exchange;

/// The client gets a response with status 400 and this message. This is an exception because it can
/// end the parsing at any depth; it has no stack trace.
public final class BadRequest extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private BadRequest(String detail) {
        super(detail, null, false, false);
    }

    public static BadRequest of(String detail) {
        return new BadRequest(detail);
    }

    public String detail() {
        return String.valueOf(getMessage());
    }
}
