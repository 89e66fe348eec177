package org.bellwether.redis.dump;

/// What a cluster can have, and an RDB file may lack. The file counts each kind in an attribute, which
/// Redis ignores.
public enum RdbOmission {
    FIELD_DATES("hashes-without-dates", "the fields of %d hashes do not expire in this file;"
            + " --for redis-7.4 or --for valkey-9 keeps their TTLs"), //
    LIBRARIES("omitted-libraries",
            "the file lacks %d libraries of functions; --for redis-7.0 keeps them"), //
    MESSAGES("streams-without-messages", "in this file, %d streams do not remember the messages"
            + " of XADD IDMP; `bell backup` keeps them"), //
    LEASES("leased-keys", "in this file, %d keys expire one TTL of their lease after the export;"
            + " `bell backup` keeps the leases"), //
    AMBIGUOUS_STREAMS("ambiguous-streams",
            "%d streams have a value of 16,378 or 2,097,146 bytes, on"
                    + " which Redis 8.8.0 to 8.8.4, 8.10.0 to 8.10.3 and Valkey 9.1.0 crash with this file;"
                    + " for those, use --for redis-8.8 or --for valkey-9.1.0"), //
    VALKEY_NAME("libraries-for-valkey", "%d libraries of functions use Valkey's name `server`, on"
            + " which Redis can fail to load this file; for Redis, load them with `redis` in its"
            + " place, and export again"), //
    KEPT_POPS("returned-pops", "in this file, the jobs of %d unconfirmed pops are back in their"
            + " queues, and may run twice; to avoid that, stop the workers first");

    private final String attribute;
    private final String warning;

    RdbOmission(String attribute, String warning) {
        this.attribute = "bellwether-" + attribute;
        this.warning = warning;
    }

    public String attribute() {
        return attribute;
    }

    /// Returns a sentence for the operator of `bell export`.
    public String warning(long count) {
        return warning.formatted(count);
    }
}
