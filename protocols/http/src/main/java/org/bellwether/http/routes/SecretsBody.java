package org.bellwether.http.routes;

import java.util.Base64;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.frontend.security.Authority;
import org.bellwether.frontend.security.Secrets;
import org.bellwether.frontend.tls.Pem;
import org.bellwether.frontend.tls.SealingKey;
import org.bellwether.http.exchange.BadRequest;
import org.jspecify.annotations.Nullable;

/// The secrets that an operator has chosen beforehand, as the JSON body of a request. The cluster makes those that are left out.
///
/// @param password  of the first administrator
/// @param authority from `bell ca create`
record SecretsBody(@Nullable String password, @Nullable Authority authority) {
    /// @param body may be empty
    /// @param fields those that the route takes: `password`, `authority`
    static SecretsBody parse(Bytes body, String... fields) {
        var given = BodyFields.texts(body);
        if (!List.of(fields).containsAll(given.keySet()))
            throw BadRequest.of("the body has only these fields: " + String.join(", ", fields));
        var password = given.get("password");
        var authority = given.get("authority");
        try {
            if (password != null) Secrets.requireFit(password);
            return new SecretsBody(password, authority == null ? null : Pem.authority(authority));
        } catch (IllegalArgumentException unfit) {
            throw BadRequest.of(String.valueOf(unfit.getMessage()));
        }
    }

    /// Returns the body within `{"sealed_b64": …}`, and any other as it is.
    static Bytes unsealed(Bytes body, SealingKey key) {
        var given = BodyFields.texts(body);
        var sealed = given.get("sealed_b64");
        if (sealed == null || given.size() > 1) return body;
        try {
            return Bytes.wrap(key.open(Base64.getDecoder().decode(sealed)));
        } catch (IllegalArgumentException unfit) {
            throw BadRequest.of("the body is not sealed for this node, which may have restarted;"
                    + " try again, at the address of a single node");
        }
    }

    /// Without the password.
    @Override
    public String toString() {
        return "SecretsBody[]";
    }
}
