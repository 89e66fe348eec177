package org.bellwether.redis.zset;

import org.bellwether.redis.collection.Doubles;
import org.bellwether.redis.command.Invocation;

/// The parts of replies that contain scores.
final class ScoreReplies {
    private ScoreReplies() {}

    /// @param score NaN for a missing one
    static void score(Invocation call, double score) {
        if (Double.isNaN(score)) {
            call.reply().nullBulkString();
        } else {
            call.reply().fraction(Doubles.format(score, call));
        }
    }

    /// Begins an array of members. With scores, it has pairs in version 3 of the protocol, and is flat in version 2.
    static void begin(Invocation call, long count, boolean withScores) {
        call.reply().array(withScores && !call.reply().isResp3() ? 2 * count : count);
    }

    /// Writes an element of the array that [#begin] has begun.
    static void element(Invocation call, ScoredMember element, boolean withScore) {
        if (withScore && call.reply().isResp3()) call.reply().array(2);
        call.reply().bulkString(element.member());
        if (withScore) score(call, element.score());
    }
}
