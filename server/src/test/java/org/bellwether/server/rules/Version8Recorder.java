package org.bellwether.server.rules;

import java.io.IOException;
import org.bellwether.request.RulesVersion;
import org.bellwether.transport.BadFrameException;

/// Records the log of version 8. It has the requests of version 7, because both versions have the
/// same mutations and rows. It also records [Version8Encodings].
final class Version8Recorder {
    private Version8Recorder() {}

    /// @param args the name of the commit, and the directory of the recordings
    static void main(String[] args) throws IOException, BadFrameException {
        Version6Recorder.write(args, "version-8", Version7Recorder.recordUnder(RulesVersion.V8));
        Version6Recorder.write(args, Version8Encodings.NAME, Version8Encodings.record());
    }
}
