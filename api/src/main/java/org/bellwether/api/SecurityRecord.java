package org.bellwether.api;

import java.util.Objects;

/// **Internal:** not for applications.
///
/// The cluster's security settings as the log stores them, such as its users and the key of its certificate authority.
/// Only programs that serve clients understand the content.
///
/// @param version number of changes so far; 0 for an open cluster
/// @param content at most [Limits#SECURITY_BYTES_MAX] bytes; it contains secrets
public record SecurityRecord(long version, Bytes content) {
    /// The record of an open cluster, which has neither TLS nor users.
    public static final SecurityRecord NONE = new SecurityRecord(0, Bytes.EMPTY);

    public SecurityRecord {
        Objects.requireNonNull(content, "content");
    }

    /// Returns the record that replaces this one.
    public SecurityRecord next(Bytes newContent) {
        return new SecurityRecord(version + 1, newContent);
    }

    /// Without the content, which must not reach a log or an error message.
    @Override
    public String toString() {
        return "SecurityRecord[version=" + version + "]";
    }
}
