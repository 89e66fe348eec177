package org.bellwether.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingTest {
    @Test
    void quotasAreStoredInBytes() {
        assertEquals("a=b=1000 bull:=5368709120 {cache}=0",
                Setting.QUOTA_PREFIXES.parse(" {cache}=0  bull:=5GB a=b=1k"));
        assertEquals("2=1048576", Setting.QUOTA_DATABASES.parse("2=1mb"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            bull:               | is no quota
            =1gb                | is no quota
            bull: 5gb           | is no quota
            bull:=5gb, cache:=1 | memory value
            bull:*=5gb          | omit the *
            'bull:'=5gb         | is ambiguous
            bull:=1gb bull:=2gb | two quotas
            """)
    void aWrongQuotaNamesItsCause(String text, String cause) {
        var problem = Setting.QUOTA_PREFIXES.problemWith(text);
        assertTrue(problem != null && problem.contains(cause), problem);
    }

    /// Release 0.7.0 would not enforce another one. So the leader must refuse each further setting
    /// before cluster version 11.
    @Test
    void theLatestReleaseKnowsEverySetting() {
        assertEquals(25, Setting.values().length);
    }
}
