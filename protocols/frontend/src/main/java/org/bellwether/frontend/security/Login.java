package org.bellwether.frontend.security;

/// A client that has logged in. Changes of the user's permissions count at once, for open
/// connections too. When the user is deleted or switched off, or the password that the client used
/// is removed, the login ends.
///
/// Used on the node's event loop.
public final class Login {
    /// For clients of a cluster without users.
    public static final Login OPEN = new Login("", Access.EVERYTHING);
    /// For clients that have not logged in.
    public static final Login NONE = new Login("", Access.NOTHING);

    /// The name under which the audit log has the changes of the cluster file.
    public static final Login CLUSTER_FILE = new Login("+cluster-file", Access.EVERYTHING);

    private final String user;
    private final String passwordId;
    private Access access;
    private boolean ended;

    Login(String user, Access access) {
        this(user, "", access);
    }

    Login(String user, String passwordId, Access access) {
        this.user = user;
        this.passwordId = passwordId;
        this.access = access;
    }

    /// Returns the name of the user; empty if there is none.
    public String user() {
        return user;
    }

    /// Returns the [ID][AclText#id] of the user's password that the client has shown; empty if it
    /// has shown none.
    public String passwordId() {
        return passwordId;
    }

    /// Whether the client has to log in before it may do anything.
    public boolean isStranger() {
        return this == NONE;
    }

    /// Returns what the client may do now.
    public Access access() {
        return access;
    }

    /// Whether the client must log in again.
    public boolean hasEnded() {
        return ended;
    }

    /// Keeps the object if the permissions are the same, so that connections notice only real
    /// changes.
    void change(Access now) {
        if (!access.hasSameRules(now)) access = now;
    }

    void end() {
        ended = true;
        access = Access.NOTHING;
    }
}
