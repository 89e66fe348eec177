package org.bellwether.storage;

import org.bellwether.api.Revision;

/// Tables with the position in the log that they belong to.
public interface AppliedState {
    /// Returns the metadata of the last commit; [CommitMetadata#NONE] before the first.
    CommitMetadata metadata();

    /// Returns the index of the last applied entry.
    default long appliedIndex() {
        return metadata().appliedIndex();
    }

    default Revision revision() {
        return metadata().revision();
    }
}
