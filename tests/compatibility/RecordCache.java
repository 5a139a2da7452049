// SPDX-License-Identifier: Apache-2.0
import io.tagbahn.client.KeptConfig;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import java.nio.file.Path;

/** Writes a client cache file with one response of each kind. Arguments: the registry's address, a token, the file. */
final class RecordCache {

    public static void main(String[] args) {
        RegistryClientConfig config = RegistryClientConfig.defaults()
                .withRegistries(args[0])
                .withToken(args[1])
                .withKept(KeptConfig.defaults().withFile(Path.of(args[2])));
        try (RegistryClient client = RegistryClient.connect(config)) {
            client.discover("books");
            client.tagDiscover("http://example.org/shop#Book", "<urn:book> <urn:hasGenre> <urn:horror>");
            client.semanticDiscover("http://example.org/shop#Product");
        }
    }
}
