package org.bellwether.cli.options;

import org.bellwether.api.Address;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Parses the HTTP address of a node: `host:port`, or the URL `http://host:port`, as `bell dev` prints it.
public final class NodeAddresses implements ITypeConverter<Address> {
    private static final String SCHEME = "http://";

    @Override
    public Address convert(String text) {
        // To accept it would promise TLS, which follows from the login.
        if (text.startsWith("https://")) {
            throw new TypeConversionException("leave out https:// in '" + text + "'; TLS is used on"
                    + " the machine of a secure node, and with --ca, --user or a token");
        }
        var address = text;
        if (address.startsWith(SCHEME)) {
            address = address.substring(SCHEME.length());
            if (address.endsWith("/")) address = address.substring(0, address.length() - 1);
        }
        return new Addresses().convert(address);
    }
}
