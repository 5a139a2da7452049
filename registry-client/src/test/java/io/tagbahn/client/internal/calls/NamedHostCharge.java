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
 * A caller's process, whose nearest host has a name. It sends one blocking POST, and prints the response. Its arguments are a hosts file, and
 * the port of the other host.
 */
final class NamedHostCharge {

    private NamedHostCharge() {}

    public static void main(String[] args) {
        System.setProperty("jdk.net.hosts.file", args[0]);
        ServiceName name = new ServiceName("books");
        List<Instance> hosts = List.of(
                Instance.of(name, HostPort.parse("best.shop.example:80")).withLocality(TestingHosts.zone("near")),
                Instance.of(name, HostPort.parse("127.0.0.1:" + args[1])));
        CallerConfig config =
                CallerConfig.defaults().withTimeout(Duration.ofSeconds(20)).near(TestingHosts.zone("near"));
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://books/"))
                .POST(BodyPublishers.ofString("charge"))
                .build();
        System.out.println(HttpCaller.of(Caller.of(hosts, TestingHosts.BOOKS, config))
                .send(request, BodyHandlers.ofString())
                .body());
        System.exit(0);
    }
}
