package org.bellwether.resp;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/// Marks an integration test that compares a node with a [RealRedis]. Other versions than 7.0 have
/// other commands and replies, so the test is skipped with them.
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag("integration")
@EnabledIf(value = "org.bellwether.resp.RealRedis#hasVersion7",
        disabledReason = "the first redis-server on the PATH must have version 7.0")
public @interface NeedsRedis {
}
