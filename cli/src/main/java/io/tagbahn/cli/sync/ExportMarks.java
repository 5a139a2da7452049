// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.sync;

import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.Line;
import io.tagbahn.text.TextFile;
import java.util.regex.Pattern;

/**
 * The two comments that show whether an export is complete. A list that was cut short is still valid YAML, so the first
 * comment announces the last.
 *
 * <p>They are comments so that every release reads the file, and they hold no count or checksum so that people can edit it.
 * A file without the first comment is not checked.
 */
final class ExportMarks {

    static final String END = "# end of export";
    static final String START = "# tagbahn export, complete only with the line \"" + END + "\"";

    /** A formatter may move the comment to a line of its own. */
    private static final Pattern STARTS =
            Pattern.compile("(?i)\\h*+(?:[\"']?instances[\"']?\\h*+:\\h*+)?#\\h*+tagbahn export, complete only");

    private static final Pattern ENDS = Pattern.compile("(?i)\\h*+#\\h*+end of export");

    private ExportMarks() {}

    /** @throws BadTextFile if the file starts as an export and lacks its end */
    static void checkComplete(TextFile file) throws BadTextFile {
        boolean isOpen = false;
        int last = 0;
        for (Line line : file.lines()) {
            if (line.text().contains("#")
                    && (isOpen ? ENDS : STARTS).matcher(line.text()).lookingAt()) {
                isOpen = !isOpen;
            }
            last = line.number();
        }
        if (isOpen) {
            throw file.error(
                    last,
                    "the export is cut short, because the line '" + END + "' is missing; export it again, or add that"
                            + " line if you removed the rest on purpose");
        }
    }
}
