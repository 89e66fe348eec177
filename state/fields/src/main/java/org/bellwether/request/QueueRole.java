package org.bellwether.request;

/// The part that a Redis command can play when a worker takes jobs from a queue.
public enum QueueRole {
    /// Removes elements of a list, and gives them only to its client.
    LIST_POP,
    /// Does the same with a sorted set.
    MEMBER_POP,
    /// Shows elements of the list or sorted set in its first argument.
    READ,
    /// Removes elements of lists or sorted sets without showing them.
    REMOVAL,
    /// Takes elements, and records in the store that a worker has them.
    MOVE,
    /// Adds to the collection in its first argument.
    ADDITION,
    /// Any other command.
    NONE;

    public static QueueRole of(String redisName) {
        return switch (redisName) {
            case "blpop", "brpop", "blmpop", "lpop", "rpop", "lmpop" -> LIST_POP;
            case "bzpopmin", "bzpopmax", "bzmpop", "zpopmin", "zpopmax", "zmpop" -> MEMBER_POP;
            case "lrange", "lindex", "zrange", "zrevrange", "zrandmember", "zscan" -> READ;
            case "zrangebyscore", "zrevrangebyscore", "zrangebylex", "zrevrangebylex" -> READ;
            case "ltrim", "lrem", "zrem", "del", "unlink" -> REMOVAL;
            case "zremrangebyrank", "zremrangebyscore", "zremrangebylex" -> REMOVAL;
            case "lmove", "blmove", "rpoplpush", "brpoplpush", "xreadgroup" -> MOVE;
            case "lpush", "rpush", "lpushx", "rpushx", "linsert", "zadd", "zincrby" -> ADDITION;
            case "sadd", "hset", "hmset", "xadd" -> ADDITION;
            default -> NONE;
        };
    }

    public boolean isPop() {
        return this == LIST_POP || this == MEMBER_POP;
    }
}
