// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.plan;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;

/** Writes YAML in which text stays text for every reader. YAML 1.1 and 1.2 disagree about plain scalars such as {@code n} and {@code 0o17}. */
final class YamlText {

    private static final Pattern PLAIN =
            Pattern.compile("(?i)(?!(y|n|yes|no|on|off|true|false|null)$)(--|/)?[a-z][a-z0-9_./=-]*");
    private static final Pattern LINES = Pattern.compile("[a-z][ -~]*\n[ -~\n]*");

    private YamlText() {}

    /** Returns a mutable map that keeps the order of its alternating keys and values. */
    static Map<String, Object> map(Object... keysAndValues) {
        Map<String, Object> map = new LinkedHashMap<>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            map.put((String) keysAndValues[i], keysAndValues[i + 1]);
        }
        return map;
    }

    static String of(Map<String, Object> document) {
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        options.setIndicatorIndent(2);
        options.setIndentWithIndicator(true);
        options.setSplitLines(false);
        options.setDereferenceAliases(true);
        return new Yaml(new Quoting(options), options).dump(document);
    }

    private static final class Quoting extends Representer {

        Quoting(DumperOptions options) {
            super(options);
            representers.put(String.class, text -> representScalar(Tag.STR, (String) text, style((String) text)));
        }

        private static ScalarStyle style(String text) {
            if (PLAIN.matcher(text).matches()) {
                return ScalarStyle.PLAIN;
            }
            return LINES.matcher(text).matches() ? ScalarStyle.LITERAL : ScalarStyle.DOUBLE_QUOTED;
        }
    }
}
