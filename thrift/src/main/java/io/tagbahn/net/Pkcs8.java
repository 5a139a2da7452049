// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import java.nio.ByteBuffer;
import java.security.PublicKey;
import java.util.Arrays;

/** Wraps a PKCS #1 or SEC 1 private key in PKCS #8 (RFC 5208), the only encoding that the JDK reads. */
final class Pkcs8 {

    private static final byte SEQUENCE = 0x30;
    private static final byte OCTET_STRING = 0x04;
    private static final byte[] VERSION_ZERO = {0x02, 0x01, 0x00};

    private Pkcs8() {}

    /** Wraps the key without parsing it. The algorithm identifier, which names the curve, comes from the public key. */
    static byte[] wrap(byte[] privateKey, PublicKey publicKey) {
        byte[] octets = element(OCTET_STRING, privateKey);
        try {
            return element(SEQUENCE, VERSION_ZERO, algorithmIdentifier(publicKey), octets);
        } finally {
            Arrays.fill(octets, (byte) 0);
        }
    }

    /** Returns the first element of the SubjectPublicKeyInfo, which the JDK encoded and so is well-formed. */
    private static byte[] algorithmIdentifier(PublicKey key) {
        ByteBuffer der = ByteBuffer.wrap(key.getEncoded());
        readHeader(der);
        int start = der.position();
        int length = readHeader(der);
        return Arrays.copyOfRange(der.array(), start, der.position() + length);
    }

    /** Reads a tag and a length, and returns the length. */
    private static int readHeader(ByteBuffer der) {
        der.get();
        int first = der.get() & 0xFF;
        if (first < 0x80) {
            return first;
        }
        int length = 0;
        for (int i = 0; i < (first & 0x7F); i++) {
            length = (length << 8) | (der.get() & 0xFF);
        }
        return length;
    }

    static byte[] element(byte tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        int lengthBytes = length < 0x80 ? 0 : Integer.BYTES - Integer.numberOfLeadingZeros(length) / 8;
        ByteBuffer der = ByteBuffer.allocate(2 + lengthBytes + length).put(tag);
        der.put((byte) (lengthBytes == 0 ? length : 0x80 | lengthBytes));
        for (int i = lengthBytes - 1; i >= 0; i--) {
            der.put((byte) (length >> (8 * i)));
        }
        for (byte[] part : parts) {
            der.put(part);
        }
        return der.array();
    }
}
