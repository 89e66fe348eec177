package org.bellwether.tests.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall.Predicates;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bellwether.api.KeyValueStore;
import org.bellwether.frontend.connections.RateLimitedLogger;
import org.bellwether.storage.RowStorage;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks the dependencies between packages on the compiled classes.
class ArchitectureTest {
    private static final String ROOT = "org.bellwether";
    private static final JavaClasses OURS = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages(ROOT);

    private static final Pattern OUR_IMPORT = Pattern
            .compile("(?m)^import (?:static )?(org\\.bellwether[a-z.]*)\\.[A-Z]");

    private static final String JDK = "java..";
    private static final String SLF4J = "org.slf4j..";
    private static final String HASH4J = "com.dynatrace.hash4j..";
    private static final String PROTOBUF = "com.google.protobuf..";
    private static final String NETTY = "io.netty..";
    /// Passwords, certificates and TLS of the JDK.
    private static final String JDK_SECURITY = "javax..";

    /// From the bottom to the top: a package, the packages that it may use, and those from other projects.
    static final List<Module> MODULES = List.of(
            module("api").outside(JDK),
            module("lua.value").outside(JDK),
            module("lua.tree").uses("lua.value").outside(JDK),
            module("lua.syntax").uses("lua.tree", "lua.value").outside(JDK),
            module("lua.codec").uses("lua.value").outside(JDK),
            module("lua.library").uses("lua.codec", "lua.syntax", "lua.tree", "lua.value")
                    .outside(JDK),
            module("lua").uses("lua.library", "lua.syntax", "lua.tree", "lua.value").outside(JDK),
            module("fields").uses("api").outside(JDK),
            module("jobs").uses("fields", "api").outside(JDK),
            module("request").uses("fields", "api").outside(JDK),
            module("raft").uses("fields", "api").outside(JDK),
            module("disk").outside(JDK, SLF4J),
            module("memory").uses("api").outside(JDK),
            module("text").outside(JDK),
            module("checks").uses("api").outside(JDK),
            module("log").uses("disk", "raft", "api").outside(JDK, SLF4J),
            module("storage").uses("memory").uses("disk", "fields", "api").outside(JDK),
            module("storage.rocksdb").uses("memory").uses("storage", "disk", "fields", "api")
                    .outside(JDK, "org.rocksdb.."),
            module("machine.tree").uses("api").outside(JDK),
            module("machine.number").outside(JDK),
            module("machine.history").uses("api", "fields", "storage").outside(JDK),
            module("machine.rows")
                    .uses("api", "fields", "machine.history", "machine.tree", "storage")
                    .outside(JDK),
            module("machine.removals").uses("api", "machine.rows", "storage").outside(JDK),
            module("machine.keyspace")
                    .uses("api", "fields", "jobs", "machine.history", "machine.removals",
                            "machine.rows", "machine.tree", "memory", "request", "storage")
                    .outside(JDK),
            module("machine.views")
                    .uses("api", "machine.history", "machine.keyspace", "machine.rows", "storage")
                    .outside(JDK),
            module("machine.mutation")
                    .uses("api", "fields", "machine.history", "machine.keyspace", "machine.rows",
                            "machine.tree", "storage")
                    .outside(JDK),
            module("machine.scope")
                    .uses("api", "fields", "jobs", "machine.keyspace", "machine.mutation",
                            "machine.rows", "machine.tree", "storage")
                    .outside(JDK),
            module("machine.call")
                    .uses("api", "fields", "jobs", "machine.keyspace", "machine.mutation",
                            "machine.rows", "machine.scope", "machine.tree", "request", "storage")
                    .outside(JDK),
            module("machine.range")
                    .uses("api", "machine.history", "machine.keyspace", "machine.views", "storage")
                    .outside(JDK),
            module("machine.redelivery")
                    .uses("api", "fields", "jobs", "machine.call", "machine.keyspace",
                            "machine.mutation", "machine.rows", "machine.scope", "machine.tree",
                            "request", "storage")
                    .outside(JDK),
            module("machine")
                    .uses("api", "fields", "jobs", "machine.call", "machine.history",
                            "machine.keyspace", "machine.mutation", "machine.number",
                            "machine.range", "machine.redelivery", "machine.removals",
                            "machine.rows", "machine.scope", "machine.tree", "machine.views",
                            "memory", "request", "storage")
                    .outside(JDK),
            module("redis.glob").uses("api").outside(JDK),
            module("redis.rdb").outside(JDK),
            module("redis.toolkit").uses("machine.scope", "machine.tree", "machine.number", "api")
                    .outside(JDK),
            redisPart("redis.command"),
            redisPart("redis.collection").uses("redis.command", "redis.glob"),
            family("redis.key"),
            family("redis.string").uses("redis.key").outside(HASH4J),
            family("redis.hash"),
            family("redis.list"),
            family("redis.set"),
            family("redis.zset").uses("redis.set"),
            family("redis.geo").uses("redis.zset"),
            family("redis.stream").outside(HASH4J),
            family("redis.bits"),
            family("redis.hyperloglog"),
            family("redis.sort").uses("redis.hash", "redis.list", "redis.set", "redis.zset"),
            family("redis.dump").uses("redis.hash", "redis.list", "redis.set", "redis.zset",
                    "redis.stream", "redis.rdb"),
            family("redis").uses("redis.key", "redis.string", "redis.hash", "redis.list",
                    "redis.set", "redis.zset", "redis.geo", "redis.stream", "redis.bits",
                    "redis.hyperloglog", "redis.sort", "redis.dump"),
            module("transport").uses("checks", "request", "fields", "raft", "storage", "api")
                    .outside(JDK, SLF4J),
            module("node.bootstrap").uses("api").outside(JDK),
            module("node.loop").outside(JDK),
            module("node.config").uses("memory")
                    .uses("node.loop", "machine.tree", "log", "raft", "api")
                    .outside(JDK),
            module("node.context").uses("memory")
                    .uses("node.loop", "transport", "machine", "machine.keyspace", "storage",
                            "raft", "api")
                    .outside(JDK),
            module("node.requests").uses("fields", "node.config", "raft")
                    .uses("machine.call", "request", "node.loop", "transport", "machine",
                            "machine.keyspace", "api")
                    .outside(JDK),
            module("node.log").uses("request").uses("machine.keyspace")
                    .uses("machine.call", "node.loop", "transport", "machine", "storage",
                            "log", "disk",
                            "raft", "api")
                    .outside(JDK, SLF4J),
            module("node.background")
                    .uses("api", "machine.tree", "node.config", "node.context", "node.loop",
                            "node.requests", "raft", "storage")
                    .outside(JDK, SLF4J),
            module("node.scans")
                    .uses("api", "machine", "machine.keyspace", "machine.range", "machine.rows",
                            "machine.tree", "machine.views", "memory", "node.background",
                            "node.context", "node.loop", "node.requests", "raft", "storage")
                    .outside(JDK),
            module("node.snapshots")
                    .uses("api", "machine.keyspace", "node.background", "node.config",
                            "node.context", "node.log", "node.loop", "raft", "request", "storage",
                            "transport")
                    .outside(JDK, SLF4J),
            module("node.eviction")
                    .uses("api", "jobs", "machine", "machine.history", "machine.keyspace",
                            "machine.rows", "machine.views", "memory", "node.background",
                            "node.config", "node.context", "node.loop", "node.scans", "raft",
                            "request", "storage", "transport")
                    .outside(JDK),
            module("node.checksums")
                    .uses("api", "machine", "machine.keyspace", "node.background", "node.config",
                            "node.context", "node.log", "node.loop", "node.snapshots", "raft",
                            "storage", "transport")
                    .outside(JDK, SLF4J),
            module("node.integrity")
                    .uses("api", "checks", "log", "memory", "node.checksums", "node.context",
                            "node.log",
                            "node.snapshots", "raft", "storage", "transport")
                    .outside(JDK),
            module("node.state").uses("node.integrity")
                    .uses("api", "machine", "machine.keyspace", "machine.range", "memory",
                            "node.background", "node.checksums", "node.config", "node.context",
                            "node.eviction", "node.log", "node.loop", "node.requests",
                            "node.scans", "node.snapshots", "raft", "storage", "transport")
                    .outside(JDK),
            module("node.time")
                    .uses("api", "machine", "machine.keyspace", "node.config", "node.context",
                            "node.loop", "node.requests", "node.scans", "node.state", "raft",
                            "request", "storage", "transport")
                    .outside(JDK, SLF4J),
            module("node.membership").uses("checks", "machine", "node.integrity")
                    .uses("api", "log", "memory", "node.checksums", "node.config", "node.context",
                            "node.log", "node.loop", "node.requests", "node.snapshots",
                            "node.state", "node.time", "raft", "request", "storage", "transport")
                    .outside(JDK, SLF4J),
            module("node.watches")
                    .uses("api", "machine", "machine.history", "machine.keyspace", "machine.views",
                            "memory", "node.context", "node.loop", "node.requests", "storage")
                    .outside(JDK),
            module("node.reads")
                    .uses("api", "machine", "machine.call", "machine.keyspace", "machine.rows",
                            "machine.tree", "node.config", "node.context", "node.loop",
                            "node.requests", "node.watches", "raft", "request", "storage")
                    .outside(JDK, SLF4J),
            module("node.leases")
                    .uses("api", "machine", "machine.keyspace", "machine.rows", "node.context",
                            "node.requests", "raft", "request", "transport")
                    .outside(JDK),
            module("node.writes").uses("machine.scope")
                    .uses("api", "fields", "log", "machine", "machine.call", "machine.keyspace",
                            "machine.rows", "machine.tree", "machine.views", "memory",
                            "node.background", "node.config", "node.context", "node.eviction",
                            "node.leases", "node.loop", "node.membership", "node.queues",
                            "node.requests", "node.time", "raft", "request", "storage", "transport")
                    .outside(JDK),
            module("node.shutdown")
                    .uses("api", "node.context", "node.loop", "node.writes", "raft")
                    .outside(JDK),
            module("node.waits").uses("node.writes")
                    .uses("api", "fields", "jobs", "machine", "machine.call", "machine.rows",
                            "machine.scope", "machine.tree", "node.config", "node.loop",
                            "node.requests", "request", "storage", "transport")
                    .outside(JDK),
            module("node.redelivery")
                    .uses("api", "fields", "jobs", "machine", "machine.call", "machine.keyspace",
                            "machine.rows", "node.config", "node.context", "node.loop", "raft",
                            "request", "storage", "transport")
                    .outside(JDK, SLF4J),
            module("node.queues")
                    .uses("api", "fields", "jobs", "machine", "machine.call", "machine.keyspace",
                            "machine.rows", "machine.scope", "machine.tree", "machine.views",
                            "memory", "node.background", "node.context", "node.loop", "raft",
                            "request", "storage", "transport")
                    .outside(JDK, SLF4J),
            module("node").uses("machine.scope").uses("node.integrity")
                    .uses("api", "log", "machine", "machine.history", "machine.keyspace",
                            "machine.rows", "machine.tree", "memory", "node.background",
                            "node.checksums", "node.config", "node.context", "node.eviction",
                            "node.log", "node.loop", "node.membership", "node.queues",
                            "node.reads", "node.redelivery", "node.requests", "node.shutdown",
                            "node.snapshots", "node.state", "node.time", "node.waits",
                            "node.watches", "node.writes", "raft", "request", "storage",
                            "transport")
                    .outside(JDK, SLF4J),
            module("legacy")
                    .uses("api", "log", "machine", "machine.call", "machine.keyspace",
                            "machine.rows", "machine.tree", "node.time", "node.context",
                            "node.membership",
                            "node.requests", "node.writes", "raft", "request", "storage")
                    .outside(JDK),
            module("archive.resp")
                    .uses("redis.dump", "redis.rdb", "redis.toolkit", "machine.number", "api")
                    .outside(JDK, JDK_SECURITY),
            module("archive.importing.commands")
                    .uses("api", "archive.resp", "machine.number", "redis.dump", "redis.hash",
                            "redis.stream", "redis.toolkit", "redis.zset")
                    .outside(JDK),
            module("archive.importing")
                    .uses("api", "archive.importing.commands", "archive.resp", "machine.number",
                            "redis.dump", "redis.toolkit")
                    .outside(JDK),
            module("archive.importing.source")
                    .uses("api", "archive.importing", "archive.resp", "machine.number",
                            "redis.dump", "redis.key", "redis.rdb")
                    .outside(JDK, JDK_SECURITY),
            module("archive.importing.copy")
                    .uses("api", "archive.importing", "archive.importing.commands",
                            "archive.importing.source", "archive.resp", "machine.number", "redis",
                            "redis.command", "redis.dump", "redis.glob", "redis.hash",
                            "redis.stream", "redis.toolkit", "redis.zset")
                    .outside(JDK),
            module("archive.importing.files")
                    .uses("api", "archive.importing", "archive.importing.commands",
                            "archive.importing.copy", "archive.importing.source", "archive.resp",
                            "redis.dump", "redis.rdb", "redis.toolkit")
                    .outside(JDK),
            module("archive.importing.live")
                    .uses("api", "archive.importing", "archive.importing.commands",
                            "archive.importing.copy", "archive.importing.source", "archive.resp",
                            "machine.number", "redis.dump", "redis.hash", "redis.rdb",
                            "redis.stream", "redis.zset")
                    .outside(JDK, HASH4J),
            module("archive.exporting")
                    .uses("api", "archive.resp", "machine.keyspace", "machine.rows",
                            "machine.views", "node", "redis.dump", "redis.toolkit", "storage")
                    .outside(JDK, SLF4J),
            module("archive.backups.store").uses("memory").uses("disk", "text")
                    .outside(JDK, JDK_SECURITY, "software.amazon.awssdk.."),
            module("archive.backups.format")
                    .uses("archive.backups.store", "text", "storage", "raft", "api")
                    .outside(JDK, JDK_SECURITY),
            module("archive.backups")
                    .uses("api", "archive.backups.format", "archive.backups.store", "checks",
                            "log", "memory", "node.snapshots", "raft", "storage")
                    .outside(JDK, SLF4J),
            module("frontend.connections").uses("memory").uses("request", "api").outside(JDK,
                    "com.sun.management",
                    "jdk.net",
                    SLF4J, NETTY),
            module("frontend.security").uses("redis.glob", "request", "fields", "disk", "api")
                    .outside(JDK,
                            JDK_SECURITY,
                            SLF4J,
                            "io.avaje.."),
            module("frontend.json").outside(JDK, "io.avaje.."),
            module("frontend.tls").uses("checks", "frontend.connections")
                    .uses("text", "frontend.security", "api")
                    .outside(JDK, JDK_SECURITY, NETTY, SLF4J, "org.bouncycastle.."),
            module("frontend").uses("request")
                    .uses("frontend.connections", "frontend.security", "frontend.tls", "api")
                    .outside(JDK, NETTY),
            module("frontend.client").uses("frontend.tls", "api").outside(JDK),
            module("http.exchange").uses("frontend.connections", "frontend.security", "api")
                    .outside(JDK, NETTY, "io.avaje.."),
            module("http.routes").uses("checks").uses("frontend.json", "frontend")
                    .uses("archive.backups", "archive.importing", "archive.resp", "redis",
                            "redis.glob", "redis.toolkit")
                    .uses("http.exchange", "frontend.client", "frontend.tls", "frontend.security",
                            "frontend.connections", "api")
                    .outside(JDK, NETTY, "io.avaje.."),
            module("http").uses("checks").uses("memory").uses("frontend")
                    .uses("http.routes", "http.exchange", "frontend.connections",
                            "frontend.security", "frontend.tls", "api")
                    .outside(JDK, NETTY),
            respPart("resp.protocol").outside(NETTY),
            respPart("resp.statistics"),
            respPart("resp.config").uses("archive.exporting", "memory", "frontend.security"),
            respPart("resp.session").uses("fields", "jobs")
                    .uses("resp.config", "redis.dump", "archive.backups", "archive.exporting")
                    .uses("frontend.connections", "frontend.security", "memory", "request",
                            "resp.nodes", "resp.permissions", "resp.protocol", "resp.pubsub",
                            "resp.statistics")
                    .outside(NETTY, SLF4J),
            respPart("resp.nodes").uses("fields", "frontend.connections").outside(SLF4J, NETTY),
            respPart("resp.pubsub").uses("resp.nodes", "resp.statistics",
                    "resp.protocol", "frontend.security", "fields").outside(NETTY),
            respPart("resp.permissions").uses("resp.config", "resp.statistics", "resp.pubsub",
                    "frontend.security"),
            respPart("resp.connection").uses("jobs").uses("resp.session", "resp.config")
                    .uses("memory")
                    .uses("request", "fields")
                    .uses("resp.nodes", "resp.statistics", "redis", "redis.stream",
                            "redis.dump", "archive.exporting")
                    .uses("resp.permissions", "resp.pubsub", "resp.protocol",
                            "frontend.connections", "frontend.security")
                    .outside(SLF4J, NETTY),
            respPart("resp.listing").uses("resp.session", "resp.config",
                    "resp.protocol", "frontend.security").outside(NETTY),
            respPart("resp.table").uses("resp.session", "resp.permissions",
                    "redis"),
            respPart("resp.cluster").uses("resp.listing", "resp.session", "resp.config").uses(
                    "resp.nodes",
                    "redis.key", "resp.table",
                    "resp.permissions", "resp.pubsub", "resp.protocol"),
            respPart("resp.scripts").uses("jobs").uses("resp.session", "resp.config").uses("memory")
                    .uses("resp.statistics")
                    .uses("resp.table", "resp.permissions",
                            "resp.pubsub", "resp.protocol", "frontend.connections",
                            "frontend.security", "lua", "lua.value", "redis.rdb", "fields")
                    .outside(SLF4J),
            respPart("resp.commands").uses("jobs")
                    .uses("resp.listing", "resp.session", "resp.config")
                    .uses("memory").uses("request")
                    .uses("archive.backups", "archive.importing", "archive.resp")
                    .uses("resp.nodes", "resp.statistics", "fields")
                    .uses("resp.scripts", "resp.cluster", "resp.table",
                            "resp.permissions", "resp.pubsub",
                            "resp.protocol", "frontend.connections", "frontend.security",
                            "redis.key", "redis.dump", "archive.exporting")
                    .outside(NETTY),
            respPart("resp").uses("resp.session", "resp.config").uses("memory").uses("resp.nodes")
                    .uses("resp.commands", "resp.scripts", "resp.cluster",
                            "resp.connection", "resp.pubsub", "resp.protocol",
                            "frontend.connections", "frontend.security", "frontend.tls")
                    .outside(SLF4J, NETTY),
            module("frontend.loop")
                    .uses("frontend", "frontend.connections", "disk", "api").outside(
                            JDK,
                            SLF4J,
                            NETTY),
            module("server.metrics").uses("jobs", "node.integrity", "node.time")
                    .uses("checks", "node.queues")
                    .uses("memory")
                    .uses("node.requests", "node.redelivery", "request", "archive.backups")
                    .uses("resp.statistics", "frontend.connections", "storage.rocksdb", "node",
                            "api")
                    .outside(JDK, SLF4J, "io.micrometer..", "io.prometheus.."),
            module("server.transport")
                    .uses("frontend.tls", "frontend.loop", "transport", "log", "api")
                    .outside(JDK, JDK_SECURITY, SLF4J, NETTY),
            module("server.config").uses("memory").uses("frontend")
                    .uses("resp.config", "http", "frontend.tls", "frontend.security",
                            "frontend.connections", "node.config", "storage.rocksdb", "api")
                    .outside(JDK, "com.sun.management.."),
            module("server.folder")
                    .uses("api", "disk", "frontend.security", "frontend.tls", "log",
                            "machine.keyspace", "machine.rows", "memory", "node.checksums",
                            "node.config", "node.log", "raft", "server.config", "server.transport",
                            "storage", "storage.rocksdb", "transport")
                    .outside(JDK, SLF4J, "com.fasterxml.uuid.."),
            module("server.offline")
                    .uses("api", "archive.backups", "archive.backups.format", "disk",
                            "frontend.security", "legacy", "log", "machine", "machine.call",
                            "machine.history", "machine.keyspace", "machine.rows", "node.config",
                            "node.log", "raft", "redis", "request", "server.config",
                            "server.folder",
                            "server.transport", "storage", "storage.rocksdb", "transport")
                    .outside(JDK, SLF4J),
            module("server.scrub")
                    .uses("api", "checks", "log", "node.integrity", "server.folder", "storage")
                    .outside(JDK, SLF4J),
            module("server.debug").uses("http.exchange", "api").outside(JDK, "com.sun.management..",
                    "jdk.jfr.."),
            module("server.declared").uses("server.folder", "archive.backups", "frontend",
                    "frontend.security", "frontend.tls", "request", "api").outside(JDK, SLF4J),
            module("server").uses("node.integrity", "server.scrub", "text")
                    .uses("api", "archive.backups", "archive.exporting", "checks", "frontend",
                            "frontend.connections", "frontend.loop", "frontend.security",
                            "frontend.tls", "http", "http.exchange", "http.routes", "jobs",
                            "legacy", "log", "machine", "machine.call", "memory", "node",
                            "node.bootstrap", "node.checksums", "node.config", "node.context",
                            "node.log", "node.loop", "node.queues", "node.redelivery",
                            "node.snapshots", "node.writes", "raft", "redis", "request", "resp",
                            "resp.config", "resp.session", "resp.statistics",
                            "server.config", "server.debug", "server.declared", "server.folder",
                            "server.metrics", "server.transport", "storage", "storage.rocksdb",
                            "transport")
                    .outside(JDK, "com.sun.management..", SLF4J, NETTY, "com.fasterxml.uuid.."),
            module("etcd.proto").outside(JDK, PROTOBUF),
            etcdPart("etcd.rpc").uses("memory").uses("frontend", "frontend.tls")
                    .outside(JDK_SECURITY, "javax.naming..", SLF4J, NETTY),
            etcdPart("etcd.store").uses("etcd.rpc", "frontend"),
            etcdPart("etcd.keys").uses("frontend", "etcd.store", "etcd.rpc"),
            etcdPart("etcd.admin").uses("etcd.keys", "etcd.store", "etcd.rpc", "frontend"),
            etcdPart("etcd.importing").uses("etcd.admin", "etcd.store", "etcd.rpc",
                    "archive.importing", "frontend.tls"),
            etcdPart("etcd").uses("etcd.admin", "etcd.keys", "etcd.store", "etcd.rpc",
                    "frontend"),
            module("embedded").uses("memory")
                    .uses("server", "server.folder", "server.config", "frontend.client",
                            "frontend.tls",
                            "frontend.json", "frontend.security", "api")
                    .outside(JDK, JDK_SECURITY),
            module("simulation.history").outside(JDK),
            module("simulation.collections").uses("redis", "simulation.history", "api")
                    .outside(JDK),
            module("simulation.world").uses("api", "disk", "node.loop", "storage").outside(JDK),
            module("simulation.sockets").uses("simulation.world").outside(JDK, NETTY),
            module("simulation.invariants")
                    .uses("api", "log", "machine.keyspace", "machine.rows", "machine.tree", "raft",
                            "request", "simulation.world", "storage", "transport")
                    .outside(JDK),
            module("simulation.cluster")
                    .uses("frontend.connections", "frontend.security", "jobs", "node.redelivery",
                            "resp", "resp.config", "resp.connection", "resp.session",
                            "simulation.sockets")
                    .outside(NETTY)
                    .uses("api", "disk", "legacy", "log", "machine", "machine.call", "node",
                            "node.checksums", "node.config", "node.context", "node.loop",
                            "node.writes", "raft", "redis", "request", "simulation.invariants",
                            "simulation.world", "storage", "transport")
                    .outside(JDK),
            module("simulation.clients")
                    .uses("redis.toolkit", "redis.command", "simulation.sockets")
                    .uses("api", "fields", "jobs", "machine", "machine.call", "machine.keyspace",
                            "machine.rows", "node", "node.redelivery", "node.requests", "raft",
                            "redis", "request", "simulation.cluster", "simulation.collections",
                            "simulation.history",
                            "simulation.invariants", "simulation.world")
                    .outside(JDK),
            module("simulation")
                    .uses("api", "disk", "log", "node", "node.checksums", "node.config",
                            "node.loop", "node.membership", "node.reads", "node.redelivery",
                            "node.writes", "raft", "request", "simulation.clients",
                            "simulation.cluster", "simulation.history", "simulation.invariants",
                            "simulation.world", "storage", "transport")
                    .outside(JDK),
            module("cli.terminal").uses("server.config").outside(JDK),
            cliPart("cli.options")
                    .uses("server.offline", "archive.backups", "archive.backups.store")
                    .uses("server.config", "frontend.tls", "frontend.security"),
            cliPart("cli.client")
                    .uses("server.folder", "frontend.client", "frontend.tls", "frontend.json",
                            "frontend.security")
                    .outside(JDK_SECURITY, "io.avaje.."),
            cliPart("cli.dev")
                    .uses("archive.backups", "archive.resp", "server.offline", "storage", "raft")
                    .uses(
                            "cli.client", "cli.options", "server.folder", "server.config",
                            "frontend.client", "frontend.tls", "disk")
                    .outside("com.sun.net.httpserver"),
            cliPart("cli.login").uses("cli.dev", "cli.client", "cli.options", "server.folder",
                    "frontend.tls"),
            commands("cli.logging").uses("server", "http.routes", "http.exchange")
                    .outside(SLF4J, "ch.qos.logback.."),
            commands("cli.serve").uses("checks", "server.transport").uses("memory", "archive.resp")
                    .uses("cli.logging")
                    .uses("node.bootstrap", "server.declared", "server.offline", "archive.backups",
                            "archive.backups.format", "archive.backups.store", "raft")
                    .uses("server", "server.folder", "server.config", "frontend.tls",
                            "frontend.security", "text", "frontend", "etcd")
                    .outside(SLF4J),
            cliPart("cli.standin").uses("archive.exporting", "resp.commands")
                    .uses("archive.importing", "archive.importing.files", "archive.resp",
                            "cli.moving", "cli.options", "cli.serve", "disk", "frontend.security",
                            "frontend.tls", "node.config", "redis.dump", "redis.rdb",
                            "resp.config", "server", "server.config", "server.folder",
                            "server.offline")
                    .outside(JDK_SECURITY, "org.slf4j.."),
            commands("cli.keys").uses("frontend.json").outside("io.avaje.."),
            commands("cli.kubernetes").uses("frontend.tls", "frontend.security"),
            commands("cli.monitoring"),
            commands("cli.debug").uses("cli.monitoring").outside(JDK_SECURITY),
            commands("cli.coordination"),
            commands("cli.membership"),
            commands("cli.security").uses("cli.serve", "server.folder", "frontend.tls",
                    "frontend.security", "disk"),
            commands("cli.backup")
                    .uses("archive.backups", "archive.backups.format", "archive.backups.store",
                            "storage", "raft")
                    .uses("cli.standin", "server.offline", "server.folder", "server.config"),
            commands("cli.moving")
                    .uses("archive.importing", "archive.importing.files", "archive.importing.live",
                            "archive.importing.source", "archive.resp", "etcd.importing",
                            "frontend.tls", "redis.dump", "redis.rdb", "server.folder")
                    .outside(JDK_SECURITY),
            cliPart("cli")
                    .uses("cli.backup", "cli.coordination", "cli.debug", "cli.dev", "cli.keys",
                            "cli.kubernetes", "cli.logging", "cli.membership", "cli.monitoring",
                            "cli.moving", "cli.options", "cli.security", "cli.serve",
                            "cli.standin", "server", "server.config", "simulation",
                            "simulation.world"));

    private static Module etcdPart(String name) {
        return module(name).uses("etcd.proto", "frontend.connections", "frontend.security", "api")
                .outside(JDK, PROTOBUF);
    }

    /// One package, without those below it, and the packages its classes may depend on.
    record Module(String name, List<String> allowed) {
        Module uses(String... modules) {
            return with(Arrays.stream(modules).map(Module::packageOf));
        }

        Module outside(String... packages) {
            return with(Arrays.stream(packages));
        }

        private Module with(Stream<String> more) {
            return new Module(name, Stream.concat(allowed.stream(), more).toList());
        }

        static String packageOf(String name) {
            return ROOT + "." + name;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private static Module redisPart(String name) {
        return module(name).uses("jobs", "redis.toolkit", "machine.call", "machine.scope",
                "machine.keyspace", "machine.rows", "machine.tree", "machine.number", "request",
                "storage", "api").outside(JDK);
    }

    /// A family of Redis commands.
    private static Module family(String name) {
        return redisPart(name).uses("redis.collection", "redis.command");
    }

    /// A part of the front end for Redis clients.
    private static Module respPart(String name) {
        return module(name).uses("redis.command", "redis.toolkit", "redis.glob",
                "frontend", "api").outside(JDK);
    }

    private static Module cliPart(String name) {
        return module(name).uses("cli.terminal", "text", "api").outside(JDK, "picocli..");
    }

    /// A family of `bell` commands that contact nodes.
    private static Module commands(String name) {
        return cliPart(name).uses("cli.login", "cli.client", "cli.options");
    }

    private static Module module(String name) {
        return new Module(name, List.of(Module.packageOf(name)));
    }

    private static final DescribedPredicate<JavaClass> ANNOTATIONS = resideInAnyPackage(
            "org.jspecify..");

    /// An importer that cannot read Java 25 finds no class, and every rule below would pass.
    @Test
    void classesAreImported() {
        assertTrue(OURS.size() > 100, "only " + OURS.size() + " classes");
        for (var module : MODULES) {
            assertTrue(OURS.stream().anyMatch(in(module)), "no class in module " + module.name());
        }
    }

    @Test
    void everyPackageIsInTheTable() {
        var modules = new TreeSet<String>();
        for (var module : MODULES) {
            modules.add(Module.packageOf(module.name()));
        }
        assertEquals(modules, packages());
    }

    @ParameterizedTest
    @FieldSource("MODULES")
    void packageUsesOnlyWhatTheTableAllows(Module module) {
        ArchRule rule = classes().that(describe("are in " + module.name(), in(module)))
                .should().onlyDependOnClassesThat(resideInAnyPackage(
                        module.allowed().toArray(String[]::new))
                        .or(ANNOTATIONS).or(describe("arrays of primitives", type -> type
                                .getBaseComponentType().isPrimitive())));
        rule.check(OURS);
    }

    @Test
    void raftAndMachineAreIndependent() {
        noClasses().that().resideInAPackage(ROOT + ".raft..").should().dependOnClassesThat()
                .resideInAPackage(ROOT + ".machine..").check(OURS);
        noClasses().that().resideInAPackage(ROOT + ".machine..").should().dependOnClassesThat()
                .resideInAPackage(ROOT + ".raft..").check(OURS);
    }

    /// The other tests hold the code to the table, so this one keeps exceptions out of the table.
    @Test
    void frontEndsUseNoPackageOfTheNode() throws IOException {
        var frontEnds = packagesIn("protocols");
        var forbidden = new TreeSet<String>();
        for (var directory : List.of("replication", "state/machine", "state/storage-rocksdb",
                "state/storage/src/main/java/org/bellwether/storage")) {
            var ofNode = packagesIn(directory);
            for (var module : MODULES) {
                if (!frontEnds.contains(Module.packageOf(module.name()))) continue;
                module.allowed().stream().filter(ofNode::contains)
                        .forEach(used -> forbidden.add(module + " may use " + used));
            }
        }
        assertEquals(Set.of(), forbidden);
    }

    /// Returns the packages of the main code below a directory of the repository.
    private static Set<String> packagesIn(String directory) throws IOException {
        var packages = sourceFiles("src/main").stream()
                .filter(file -> file.startsWith(Path.of("..", directory)))
                .map(file -> String.valueOf(file.getParent()).replace(File.separatorChar, '.'))
                .map(path -> path.substring(path.indexOf(ROOT))).collect(Collectors.toSet());
        assertTrue(!packages.isEmpty(), "no package in " + directory);
        return packages;
    }

    @Test
    void frontEndsAskForCapabilities_andNotForVersions() {
        noClasses().that()
                .resideInAnyPackage(ROOT + ".resp..", ROOT + ".http..",
                        ROOT + ".etcd..")
                .should().callMethod(KeyValueStore.class, "executesOnLeader").check(OURS);
    }

    @Test
    void onlyTheWiringKnowsTheLegacyRules() {
        noClasses()
                .that(resideOutsideOfPackages(ROOT + ".legacy", ROOT + ".server",
                        ROOT + ".server.offline", ROOT + ".simulation.."))
                .should().dependOnClassesThat().resideInAPackage(ROOT + ".legacy").check(OURS);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching(ROOT + ".(**)").should().beFreeOfCycles().check(OURS);
    }

    /// A reader must hold all classes of a cycle in mind at once. Nested classes count with their
    /// file.
    @ParameterizedTest
    @ValueSource(strings = {"resp.connection", "resp.session"})
    void noCycleHasMoreThanTenClasses(String name) {
        var reached = new TreeMap<String, Set<String>>();
        for (var type : OURS.that(in(module(name)))) {
            var used = reached.computeIfAbsent(fileOf(type), _ -> new TreeSet<>());
            type.getDirectDependenciesFromSelf()
                    .forEach(each -> used.add(fileOf(each.getTargetClass())));
        }
        for (var via : reached.keySet()) {
            for (var used : reached.values())
                if (used.contains(via)) used.addAll(Set.copyOf(reached.get(via)));
        }
        reached.forEach((file, used) -> {
            var cycle = used.stream()
                    .filter(other -> reached.getOrDefault(other, Set.of()).contains(file)).toList();
            assertTrue(cycle.size() <= 10, cycle::toString);
        });
    }

    private static String fileOf(JavaClass type) {
        return type.getName().replaceAll("\\$.*", "");
    }

    /// `raft`, `machine` and `redis` are pure functions of their inputs: the same events give the same run in any JVM.
    @Test
    void pureModulesUseNoClockThreadRandomnessOrFile() {
        var pure = noClasses().that().resideInAnyPackage(ROOT + ".raft..", ROOT + ".machine..",
                ROOT + ".redis..", ROOT + ".legacy");
        pure.should().dependOnClassesThat(resideInAnyPackage("java.util.concurrent..",
                "java.util.random..", "java.security..", "java.nio.file..", "java.nio.channels..",
                "java.net..", "java.util.logging..", "org.slf4j..")
                .and(named(java.security.MessageDigest.class).negate())
                .and(named(java.security.NoSuchAlgorithmException.class).negate())).check(OURS);
        pure.should().dependOnClassesThat(resideInAnyPackage("java.time..")
                .and(named(java.time.Duration.class).negate())).check(OURS);
        pure.should().dependOnClassesThat(named(java.util.Random.class, java.util.Timer.class,
                Thread.class, ThreadLocal.class, Runtime.class, ProcessHandle.class)).check(OURS);
        pure.should().dependOnClassesThat(resideInAnyPackage("java.io..")
                .and(named(java.io.Serializable.class).negate())).check(OURS);
        pure.should().callMethodWhere(describe("reads a clock or an identity",
                call -> call.getTargetOwner().isEquivalentTo(System.class)
                        && !call.getName().equals("arraycopy")))
                .check(OURS);
        pure.should().callMethodWhere(describe("uses randomness of its own",
                call -> call.getTargetOwner().isEquivalentTo(Math.class)
                        && call.getName().equals("random")
                        || call.getTargetOwner().isEquivalentTo(java.util.UUID.class)
                                && call.getName().equals("randomUUID")))
                .check(OURS);
    }

    /// The simulation runs these packages on its own clock, and a seed must repeat its run.
    @Test
    void connectionsTakeTimeAndRandomnessFromTheirNode() {
        var simulated = noClasses().that(resideInAnyPackage(ROOT + ".frontend.connections",
                ROOT + ".resp.connection", ROOT + ".resp.session", ROOT + ".resp.cluster",
                ROOT + ".resp.nodes", ROOT + ".resp.pubsub")
                .and(named(RateLimitedLogger.class).negate()));
        simulated.should().accessTargetWhere(describe("is the system's clock",
                access -> access.getTargetOwner().isEquivalentTo(System.class)
                        && access.getName().equals("nanoTime")))
                .check(OURS);
        noClasses().that().resideInAPackage(ROOT + ".resp.connection").should()
                .dependOnClassesThat(named(ThreadLocalRandom.class)).check(OURS);
    }

    /// The iteration order of immutable sets and maps differs between two runs of the same program.
    @Test
    void coreUsesNoSaltedIterationOrder() {
        noClasses().that()
                .resideInAnyPackage(ROOT + ".raft..", ROOT + ".machine..", ROOT + ".redis..",
                        ROOT + ".legacy",
                        ROOT + ".node..", ROOT + ".log..", ROOT + ".storage")
                .should().callMethodWhere(describe("creates a collection with a salted order",
                        call -> (call.getTargetOwner().isEquivalentTo(Set.class)
                                || call.getTargetOwner().isEquivalentTo(java.util.Map.class))
                                && (call.getName().equals("of") || call.getName().equals("copyOf")
                                        || call.getName().equals("ofEntries"))))
                .orShould().dependOnClassesThat(named(java.util.IdentityHashMap.class))
                .check(OURS);
    }

    /// The simulation wraps the storage to observe its changes.
    @Test
    void onlyTheMachineChangesState() {
        noClasses()
                .that(resideOutsideOfPackages(ROOT + ".machine", ROOT + ".machine.keyspace",
                        ROOT + ".storage",
                        ROOT + ".simulation.."))
                .should().callMethodWhere(Predicates.target(describe("RowStorage.commit",
                        target -> target.getName().equals("commit")
                                && target.getOwner().isAssignableTo(RowStorage.class))))
                .check(OURS);
    }

    @Test
    void everyPackageIsNullMarked() throws ClassNotFoundException {
        for (var name : packages()) {
            var info = Class.forName(name + ".package-info");
            assertTrue(info.isAnnotationPresent(NullMarked.class), name + " is not null-marked");
        }
    }

    /// A name in a stack trace, a search or a review must lead to one file. Tests count too.
    @Test
    void noTwoSourceFilesHaveTheSameName() throws IOException {
        var byName = sourceFiles("src").stream().collect(Collectors.groupingBy(Path::getFileName));
        assertEquals(List.of(), byName.values().stream().filter(same -> same.size() > 1).toList());
    }

    /// The compiler copies constants into the classes that use them, so only the sources show these dependencies.
    @Test
    void importsFollowTheTable() throws IOException {
        var forbidden = new TreeSet<String>();
        for (var file : sourceFiles("src/main")) {
            // Benchmarks are no part of the product, and wire its parts by themselves.
            if (file.startsWith(Path.of("..", "bench"))) continue;
            var source = Files.readString(file);
            for (var module : MODULES) {
                if (!source.startsWith("package " + Module.packageOf(module.name()) + ";"))
                    continue;
                OUR_IMPORT.matcher(source).results().map(found -> found.group(1))
                        .filter(used -> !module.allowed().contains(used))
                        .forEach(used -> forbidden.add(file.getFileName() + " imports " + used));
            }
        }
        assertEquals(Set.of(), forbidden);
    }

    /// @param folder of each Maven module
    private static List<Path> sourceFiles(String folder) throws IOException {
        var files = new ArrayList<Path>();
        for (var directory : MavenModules.directories(folder)) {
            try (var all = Files.walk(directory)) {
                all.filter(file -> file.toString().endsWith(".java")
                        && !file.endsWith("package-info.java")).forEach(files::add);
            }
        }
        assertTrue(files.size() > 100, "only " + files.size() + " files");
        return files;
    }

    private static Set<String> packages() {
        var packages = new TreeSet<String>();
        for (var each : OURS) {
            packages.add(each.getPackageName());
        }
        return packages;
    }

    private static DescribedPredicate<JavaClass> in(Module module) {
        return resideInAnyPackage(Module.packageOf(module.name()));
    }

    private static DescribedPredicate<JavaClass> named(Class<?>... types) {
        var names = Arrays.stream(types).map(Class::getName).toList();
        return describe("are one of " + names, type -> names.contains(type.getName()));
    }
}
