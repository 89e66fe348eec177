package org.bellwether.server.offline;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.bellwether.api.SecurityRecord;
import org.bellwether.frontend.security.AuditFiles;
import org.bellwether.frontend.security.AuditRecord;
import org.bellwether.frontend.security.SecuritySettings;
import org.bellwether.frontend.tls.Certificates;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Security for the commands that work on a directory while no node runs there: backup, restore and recovery.
final class OfflineSecurity {
    private static final Logger log = LoggerFactory.getLogger(OfflineSecurity.class);

    private OfflineSecurity() {}

    /// Returns the settings for a cluster that is made from the data of another. It keeps the users and the authority, so
    /// that clients go on, but not the invitations. An authority without its key is replaced.
    static SecurityRecord inherit(SecurityRecord old) {
        var settings = SecuritySettings.of(old);
        if (settings == null) return old;
        if (settings.authority().privateKey().isEmpty()) {
            settings = settings.withAuthorities(
                    List.of(Certificates.createAuthority(System.currentTimeMillis())));
        }
        return old.next(settings.withInvitations(List.of()).encode());
    }

    /// Whether clients that trust the earlier settings do not trust the nodes of the later ones.
    static boolean replacesCa(SecurityRecord earlier, SecurityRecord later) {
        var before = SecuritySettings.of(earlier);
        var after = SecuritySettings.of(later);
        return before != null && after != null && before.authorities().stream()
                .noneMatch(each -> each.certificate().equals(after.authority().certificate()));
    }

    /// Notes a command in the audit log, if the cluster is secure. The command has succeeded, so an error is only logged.
    static void record(Path dir, SecurityRecord security, String action, String detail) {
        if (security.version() == 0) return;
        try {
            new AuditFiles(dir).append(AuditFiles.Kind.CHANGES, Instant.now(),
                    AuditRecord.ofNode(action, detail), 1);
        } catch (IOException broken) {
            log.warn("cannot write the audit log: {}", broken.toString());
        }
    }
}
