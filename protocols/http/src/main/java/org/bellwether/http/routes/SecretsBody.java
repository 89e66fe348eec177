package org.bellwether.http.routes;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.frontend.security.Authority;
import org.bellwether.frontend.security.Secrets;
import org.bellwether.frontend.tls.Pem;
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

    /// Without the password.
    @Override
    public String toString() {
        return "SecretsBody[]";
    }
}
