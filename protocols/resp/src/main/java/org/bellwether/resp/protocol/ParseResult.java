package org.bellwether.resp.protocol;

import org.bellwether.redis.toolkit.Arguments;
/// The result of parsing.
public sealed interface ParseResult {
    /// All bytes are consumed, and the current request is not complete.
    enum Incomplete implements ParseResult {
        INSTANCE
    }

    /// @param arguments at least one; the arrays are not shared
    record Request(Arguments arguments) implements ParseResult {}

    /// A request that exceeds a limit. Its bytes were skipped, so the next request can follow.
    ///
    /// @param names              the command's name, and the argument after it if that has arrived
    ///                           before the limit was exceeded
    /// @param largeArgument      the position of the first argument that is too long; -1 if there
    ///                           is none
    /// @param largeArgumentBytes its length
    /// @param count              number of arguments, including the command's name
    /// @param bytes              all arguments together
    record TooLarge(Arguments names, int largeArgument, int largeArgumentBytes, int count,
            long bytes) implements ParseResult {}

    /// The start of the next request is unknown, so the connection must close after this error.
    ///
    /// @param reply the error of Redis; each char is one byte
    record ProtocolError(String reply) implements ParseResult {}

    /// The client speaks HTTP. An attacker may have made a browser send commands in the body of a request (cross-protocol
    /// scripting), so the connection must close without a reply.
    ///
    /// @param name the first word of the line
    record CrossProtocol(String name) implements ParseResult {}
}
