package org.bellwether.server.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.regex.Pattern;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.jspecify.annotations.Nullable;

/// The message of a member to a process that has the address of another member, but is not of its cluster.
///
/// That process may be the member after the loss of its disk. It has no certificate then, so the
/// claim has a connection of its own, without TLS. Anyone can forge it: it may keep a new node from
/// serving, but it never proves a cluster.
///
/// @param name of the member that the cluster has at the dialed address
/// @param http of the member that dials
public record Claim(ClusterId cluster, String name, Address http) {
    /// Neither TLS nor a [Hello] begins with it.
    static final byte FIRST_BYTE = 'C';
    static final int BYTES_MAX = 512;
    private static final Pattern LINE = Pattern.compile("CLAIM ([!-~]+) ([!-~]+) ([!-~]+)\r?\n");

    public byte[] encode() {
        return ("CLAIM " + cluster + " " + name + " " + http + "\n").getBytes(US_ASCII);
    }

    /// Returns null if the bytes are no whole claim.
    public static @Nullable Claim decode(byte[] bytes) {
        var fields = LINE.matcher(new String(bytes, US_ASCII));
        try {
            return fields.matches()
                    ? new Claim(ClusterId.parse(fields.group(1)), fields.group(2),
                            Address.parse(fields.group(3)))
                    : null;
        } catch (IllegalArgumentException garbled) {
            return null;
        }
    }

    /// Returns the claim as a part of a sentence.
    public String describe() {
        return "the node at " + http + " dials this address as the member " + name + " of cluster "
                + cluster;
    }
}
