package org.bellwether.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class SettingTest {
    /// Release 0.6.0 refuses a setting that it does not know, and would not enforce it. So a further
    /// one must be refused before cluster version 10.
    @Test
    void thePreviousReleaseKnowsEverySetting() {
        assertEquals(23, Setting.values().length);
    }
}
