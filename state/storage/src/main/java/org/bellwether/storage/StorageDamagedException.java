package org.bellwether.storage;

/// The stored data is corrupted, so the tables cannot be used any more, even with a repaired disk. Other read and
/// write errors leave the data on the disk intact.
public final class StorageDamagedException extends StorageException {
    private static final long serialVersionUID = 1L;

    private final TableDamage.Severity severity;

    /// @param severity how usable the tables are after a restart, if this failure stops the node
    public StorageDamagedException(String message, Throwable cause, TableDamage.Severity severity) {
        super(message, cause);
        this.severity = severity;
    }

    public StorageDamagedException(String message, Throwable cause) {
        this(message, cause, TableDamage.Severity.UNUSABLE);
    }

    public StorageDamagedException(String message) {
        super(message);
        this.severity = TableDamage.Severity.UNUSABLE;
    }

    /// Returns the damage that the next start must expect, if this failure stops the node.
    public TableDamage afterRestart() {
        return new TableDamage(severity, String.valueOf(getMessage()));
    }
}
