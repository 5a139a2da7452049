// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class OutputTest {

    private static final String HOSTILE = "a\u001B[2J\u009B\u007F\rb";
    private static final String ESCAPED = "a\\u001b[2J\\u009b\\u007f\\u000db";

    private static String written(boolean terminal, Consumer<Output> writes) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Output out = new Output(bytes, () -> terminal);
        writes.accept(out);
        out.flush();
        return bytes.toString(UTF_8);
    }

    @Test
    void textIsEscaped() {
        assertThat(written(false, out -> out.line(HOSTILE))).isEqualTo(ESCAPED + "\n");
        assertThat(written(false, out -> Table.print(out, List.of(List.of("a\nb", "c")))))
                .isEqualTo("a\\u000ab  c\n");
    }

    @Test
    void jsonIsEscapedAndKeepsItsValue() {
        String document = written(false, out -> out.json(new JsonPrimitive(HOSTILE)));
        String array = written(false, out -> {
            Output.JsonStrings strings = out.jsonStrings();
            strings.add(HOSTILE);
            strings.end();
        });

        assertThat(document + array).doesNotContain("\u001B", "\u009B", "\u007F", "\r");
        assertThat(JsonParser.parseString(document).getAsString()).isEqualTo(HOSTILE);
        assertThat(JsonParser.parseString(array).getAsJsonArray()).containsExactly(new JsonPrimitive(HOSTILE));
    }

    @Test
    void documentIsEscapedOnlyForATerminal() {
        assertThat(written(true, out -> out.bytes(HOSTILE.getBytes(UTF_8)))).isEqualTo(ESCAPED);
        assertThat(written(false, out -> out.bytes(HOSTILE.getBytes(UTF_8)))).isEqualTo(HOSTILE);
    }
}
