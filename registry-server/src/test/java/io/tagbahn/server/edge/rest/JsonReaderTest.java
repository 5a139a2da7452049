// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JsonReaderTest {

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    private static InvalidArgument refusal(String text) {
        return catchThrowableOfType(InvalidArgument.class, () -> InstanceBody.read(bytes(text), Optional.of("i1")));
    }

    @Test
    void everyFieldOfARegistrationIsRead() {
        RegisterRequest request = InstanceBody.read(
                        bytes(
                                "{'service':'s','host':'::1','port':1,'namedPorts':{'m':2},'locality':{'node':'n','zone':'z',"
                                        + "'region':null},'weight':0,'metadata':{'k':'v'},'status':'out-of-service','tags':['t'],"
                                        + "'leaseMillis':5000,'mode':'add','generation':7}"),
                        Optional.empty())
                .request();

        assertThat(request.instance().id().value()).isEqualTo("s/[::1]:1");
        assertThat(request.instance().namedPorts()).containsEntry("m", 2);
        assertThat(request.instance().metadata()).containsEntry("k", "v");
        assertThat(request.instance().locality().zone()).contains("z");
        assertThat(request.instance().locality().region()).isEmpty();
        assertThat(request.instance().weight()).isZero();
        assertThat(request.lease()).contains(Duration.ofSeconds(5));
        assertThat(request.mode()).isEqualTo(RegisterMode.ADD);
        assertThat(request.generation()).hasValue(7);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{'service':'s','hots':'h'}|hots",
                "{'service':'s','service':'t'}|service",
                "{'service':1}|service",
                "{'port':1.5}|port",
                "{'port':99999999999}|port",
                "{'port':99999999999999999999999}|port",
                "{'port':'1'}|port",
                "{'tags':['a',1]}|tags[1]",
                "{'tags':['a','<b']}|tags[1]",
                "{'tags':'a'}|tags",
                "{'locality':{'zone':1}}|locality.zone",
                "{'locality':{'planet':'x'}}|locality.planet",
                "{'metadata':{'a':['b']}}|metadata.a",
                "{'status':'asleep'}|status",
                "{'mode':'upsert'}|mode",
                "{'service':'s','host':'h'}|port",
                "{'id':'other','service':'s','host':'h','port':1}|id",
                "[]|body",
                "''|body",
                "{}x|body",
                "{'service':'s','host':'h','port':1} {}|body",
                "{'service':'s'|body"
            })
    void errorNamesTheJsonPath(String text, String field) {
        assertThat(refusal(text).field()).isEqualTo(field);
    }

    @Test
    void nestingIsBoundedAndInvalidJsonIsRejected() {
        assertThat(refusal("{'metadata':" + "[".repeat(100_000)).reason()).isNotEmpty();
        assertThat(refusal("").field()).isEqualTo("body");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'port':1,}|line 1, column 11: remove the comma before '}'",
                "{'tags':['a',]}|remove the comma before ']'",
                "{'port':1 'host':'h'}|a comma is missing",
                "{'port' 1}|a colon is missing",
                "{'host':'h|ends before",
                "{'tags':['a'}|closing bracket",
                "{port:1}|double quotes",
                "/**/{}|comments are not allowed",
                "{'port':NaN}|expected a string",
                "{'port':08}|invalid number",
                "{'port':0x8}|invalid number",
                "{'host':'C:\\data'}|write a backslash as \\\\",
                "service=books&port=80|expected a string"
            })
    void syntaxErrorNamesTheMistakeAndBlamesNoField(String text, String advice) {
        assertThat(refusal(text).field()).isEqualTo("body");
        assertThat(refusal(text).reason()).startsWith("invalid JSON at line 1").contains(advice);
    }

    @Test
    void damagedBodiesAreReadOrRejectedWithoutTheParsersWords() {
        long seed = 21;
        SplittableRandom random = new SplittableRandom(seed);
        byte[] pieces = "{}[],:\"'\\/-.e09tN \n\0".getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i < 20_000; i++) {
            ByteBuffer body = bytes("{'service':'s','host':'h','port':1,'tags':['t'],'metadata':{'k':'v'}}");
            for (int k = random.nextInt(4); k >= 0; k--) {
                body.put(
                        random.nextInt(random.nextBoolean() ? 4 : body.limit()),
                        random.nextInt(4) == 0 ? (byte) random.nextInt(256) : pieces[random.nextInt(pieces.length)]);
            }
            try {
                InstanceBody.read(body, Optional.empty());
            } catch (InvalidArgument | InvalidServiceName e) {
                assertThat(e.getMessage())
                        .as("seed %d, body %d", seed, i)
                        .doesNotContain("Feature", "Source:", "Exception", "(code ");
            }
        }
    }

    @Test
    void invalidUtf8IsRejected() {
        ByteBuffer bad = ByteBuffer.wrap(new byte[] {'{', '"', 'i', 'd', '"', ':', '"', (byte) 0xFF, '"', '}'});
        assertThat(catchThrowableOfType(InvalidArgument.class, () -> InstanceBody.read(bad, Optional.empty())))
                .isNotNull();
    }

    @Test
    void leaseErrorNamesItsIndex() {
        String text = "{'leases':[{'instanceId':'a','generation':1},{'instanceId':' ','generation':1}]}";
        InvalidArgument refusal = catchThrowableOfType(InvalidArgument.class, () -> InstanceBody.leases(bytes(text)));
        assertThat(refusal.field()).isEqualTo("leases[1].instanceId");
        InvalidArgument missing = catchThrowableOfType(
                InvalidArgument.class, () -> InstanceBody.leases(bytes("{'leases':[{'instanceId':'a'}]}")));
        assertThat(missing.field()).isEqualTo("leases[0].generation");
    }
}
