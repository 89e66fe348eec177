package org.bellwether.machine.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import org.bellwether.api.Revision;
import org.bellwether.api.Settings;
import org.junit.jupiter.api.Test;

class RevisionGapTest {
    @Test
    void manyRestoresKeepTheNoteShort_andEachSkippedRevisionRefused() {
        var settings = Settings.DEFAULT;
        for (int kept = 10; kept <= 200; kept += 10)
            settings = new RevisionGap(new Revision(kept), new Revision(kept + 2)).addTo(settings);
        assertEquals(8, RevisionGap.allIn(settings).size());
        for (int kept = 10; kept <= 200; kept += 10)
            assertNotNull(RevisionGap.refusalOf(new Revision(kept + 1), settings));
        assertNull(RevisionGap.refusalOf(new Revision(200), settings));
        assertNull(RevisionGap.refusalOf(new Revision(202), settings));
    }
}
