package org.bellwether.storage;

/// The stored data is corrupted, so the tables cannot be used any more, even with a repaired disk. Other read and
/// write errors leave the data on the disk intact.
public final class CorruptStorageException extends StorageException {
    private static final long serialVersionUID = 1L;

    private final TableCorruption.Severity severity;

    /// @param severity how usable the tables are after a restart, if this failure stops the node
    public CorruptStorageException(String message, Throwable cause,
            TableCorruption.Severity severity) {
        super(message, cause);
        this.severity = severity;
    }

    public CorruptStorageException(String message, Throwable cause) {
        this(message, cause, TableCorruption.Severity.UNUSABLE);
    }

    public CorruptStorageException(String message) {
        super(message);
        this.severity = TableCorruption.Severity.UNUSABLE;
    }

    /// Returns the corruption that the next start must expect, if this failure stops the node.
    public TableCorruption afterRestart() {
        return new TableCorruption(severity, String.valueOf(getMessage()));
    }
}
