package org.bellwether.fields;

import org.bellwether.api.Bytes;
import org.bellwether.api.SecurityRecord;

/// The keys of the CAs, with which the security settings begin; see `docs/formats.md`. All else that
/// logs in, signs or joins is derived from them, or is stored as a hash.
public final class CaKeys {
    private CaKeys() {}

    /// Returns the settings for a backup that is not encrypted. Their keys are empty.
    public static SecurityRecord removeFrom(SecurityRecord security) {
        if (security.version() == 0) return security;
        var in = new FieldReader(security.content().array());
        var out = new FieldWriter(security.content().length()).u8(in.u8()).bool(in.bool());
        int authorities = in.i32();
        out.i32(authorities);
        for (int i = 0; i < authorities; i++) {
            out.bytes(in.bytes()).bytes(Bytes.EMPTY);
            in.bytes();
        }
        return new SecurityRecord(security.version(),
                Bytes.wrap(out.raw(in.raw(in.remaining())).toBytes()));
    }
}
