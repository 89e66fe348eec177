package org.bellwether.resp;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/// Marks an integration test that compares a node with a [RealRedis] of version 7.4.
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag("integration")
@EnabledIf(value = "org.bellwether.resp.RealRedis#hasVersion7",
        disabledReason = "TEST_REDIS_7 does not name a redis-server 7.4")
public @interface NeedsRedis {
}
