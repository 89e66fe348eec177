package org.bellwether.etcd.rpc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import com.google.protobuf.util.JsonFormat;
import java.util.ArrayList;
import java.util.List;

/// Messages in the form of etcd's JSON gateway.
public final class JsonMessages {
    /// The parser calls itself for each level. A transaction takes three.
    private static final int DEPTH_MAX = 64;
    private static final JsonFormat.Printer PRINTER = JsonFormat.printer()
            .preservingProtoFieldNames().omittingInsignificantWhitespace();
    private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();

    private JsonMessages() {}

    public static String print(Message message) {
        try {
            // The library escapes the padding of base64, which simple clients would not undo.
            return PRINTER.print(message).replace("\\u003d", "=");
        } catch (InvalidProtocolBufferException onlyForTypeAny) {
            throw new IllegalStateException(onlyForTypeAny);
        }
    }

    /// Returns the elements of the array that is the only field of a message.
    static String printElements(Message message) {
        var json = print(message);
        return json.substring(json.indexOf('[') + 1, json.lastIndexOf(']'));
    }

    /// @param type an empty message
    /// @throws RpcError if the text is malformed
    @SuppressWarnings("unchecked") // A builder makes messages of its own type.
    public static <M extends Message> M parse(String json, M type) {
        var builder = type.newBuilderForType();
        try {
            PARSER.merge(json, builder);
        } catch (InvalidProtocolBufferException malformed) {
            var why = String.valueOf(malformed.getMessage());
            throw RpcError.Code.INVALID_ARGUMENT
                    .error(why.substring(0, Math.min(why.length(), 200)));
        }
        return (M) builder.build();
    }

    /// Returns the objects that follow each other in a body.
    ///
    /// @throws RpcError if it has anything else
    static List<String> split(String body) {
        var objects = new ArrayList<String>(1);
        int depth = 0;
        int start = 0;
        boolean isInString = false;
        for (int i = 0; i < body.length(); i++) {
            char c = body.charAt(i);
            if (isInString) {
                if (c == '\\') i++;
                isInString = c != '"';
            } else if (depth == 0) {
                if (Character.isWhitespace(c)) continue;
                if (c != '{') throw malformed();
                start = i;
                depth++;
            } else if (c == '{' || c == '[') {
                if (++depth > DEPTH_MAX) throw malformed();
            } else if (c == '}' || c == ']') {
                if (--depth == 0) objects.add(body.substring(start, i + 1));
            } else {
                // The parser would also take single quotes and comments, which could hide levels.
                if (c == '\'' || c == '/' || c == '#') throw malformed();
                isInString = c == '"';
            }
        }
        if (depth > 0) throw malformed();
        return objects;
    }

    private static RpcError malformed() {
        return RpcError.Code.INVALID_ARGUMENT
                .error("the body is not a JSON object of at most " + DEPTH_MAX + " levels");
    }

    static String quoted(String text) {
        return print(StringValue.of(text));
    }

    /// @param escaped what stands between the quotes of a string
    public static String unquoted(String escaped) {
        return parse('"' + escaped + '"', StringValue.getDefaultInstance()).getValue();
    }
}
