package org.bellwether.redis.dump;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.bellwether.api.Bytes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RdbFileWriterTest {
    @ParameterizedTest
    @CsvSource({"REDIS_8_8, server.register_function(f), 1", "REDIS_7_0, return server.call(c), 1",
            "VALKEY_9, server.register_function(f), 0", "REDIS_8_8, redis.call(my_server.name), 0"})
    void fileForRedisNotesALibraryThatOnlyValkeyLoads(RdbFormat format, String code, long noted) {
        var file = new RdbFileWriter(format, _ -> {});
        file.writeFunctions(Bytes.utf8("#!lua name=lib\n" + code));
        assertEquals(noted, file.omitted(RdbOmission.VALKEY_NAME));
    }
}
