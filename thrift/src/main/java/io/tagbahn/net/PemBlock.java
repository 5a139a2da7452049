// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.TextFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One block of a PEM file (RFC 7468). Its body may be secret and must not appear in messages. */
final class PemBlock {

    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 #]{1,40})-----");

    /** Also the two characters {@code \n}, which remain when a block is copied out of JSON. */
    private static final Pattern SPACE = Pattern.compile("[\\s\\h]|\\\\[nr]");

    private final Path file;
    private final int line;
    private final String label;
    private final String body;

    private PemBlock(Path file, int line, String label, String body) {
        this.file = file;
        this.line = line;
        this.label = label;
        this.body = body;
    }

    /** Returns the blocks of a file. Skips the text between them, such as OpenSSL's "Bag Attributes". */
    static List<PemBlock> parse(Path file, byte[] content) throws BadPem {
        String text = text(file, content);
        if (text.isBlank()) {
            throw new BadPem(file, "is empty");
        }
        List<PemBlock> blocks = new ArrayList<>();
        Matcher begin = BEGIN.matcher(text);
        int line = 1;
        int counted = 0;
        while (begin.find()) {
            for (; counted < begin.start(); counted++) {
                line += text.charAt(counted) == '\n' ? 1 : 0;
            }
            String label = begin.group(1);
            int end = text.indexOf("-----", begin.end());
            if (end < 0 || !text.startsWith("-----END " + label + "-----", end)) {
                throw new BadPem(file, line, "BEGIN " + label + " has no matching END line; the file may be truncated");
            }
            blocks.add(new PemBlock(file, line, label, text.substring(begin.end(), end)));
        }
        return blocks;
    }

    private static String text(Path file, byte[] content) {
        try {
            return TextFile.decode(file.toString(), content).textWithLineFeeds();
        } catch (BadTextFile e) {
            // The blocks are ASCII, so the encoding of the text around them does not matter.
            return new String(content, StandardCharsets.ISO_8859_1);
        }
    }

    /** Returns what follows BEGIN, such as {@code CERTIFICATE}. */
    String label() {
        return label;
    }

    /** Recognizes both PKCS #8 encryption and OpenSSL's traditional {@code Proc-Type} header. */
    boolean isEncrypted() {
        return label.startsWith("ENCRYPTED") || body.contains(",ENCRYPTED");
    }

    /** Returns the DER encoding. */
    byte[] decode() throws BadPem {
        try {
            return Base64.getDecoder().decode(SPACE.matcher(body).replaceAll(""));
        } catch (IllegalArgumentException e) {
            throw error("the " + label + " block is not valid Base64");
        }
    }

    BadPem error(String reason) {
        return new BadPem(file, line, reason);
    }
}
