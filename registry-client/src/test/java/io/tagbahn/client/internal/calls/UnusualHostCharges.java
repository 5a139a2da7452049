// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.HttpCaller;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;

/**
 * A caller's process, whose nearest host has a name that {@link URI} does not accept. For each name, it prints the responses to a blocking
 * POST and an asynchronous one. Its arguments are a hosts file, the ports of the nearest and the other host, and the names.
 */
final class UnusualHostCharges {

    private UnusualHostCharges() {}

    public static void main(String[] args) {
        System.setProperty("jdk.net.hosts.file", args[0]);
        ServiceName service = new ServiceName("books");
        CallerConfig config =
                CallerConfig.defaults().withTimeout(Duration.ofSeconds(20)).near(TestingHosts.zone("near"));
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://books/"))
                .POST(BodyPublishers.ofString("charge"))
                .build();
        for (String name : List.of(args).subList(3, args.length)) {
            List<Instance> hosts = List.of(
                    Instance.of(service, HostPort.parse(name + ":" + args[1])).withLocality(TestingHosts.zone("near")),
                    Instance.of(service, HostPort.parse("127.0.0.1:" + args[2])));
            HttpCaller books = HttpCaller.of(Caller.of(hosts, TestingHosts.BOOKS, config));
            System.out.println(books.send(request, BodyHandlers.ofString()).body() + " "
                    + books.sendAsync(request, BodyHandlers.ofString())
                            .toCompletableFuture()
                            .join()
                            .body());
        }
        System.exit(0);
    }
}
