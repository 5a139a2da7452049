// SPDX-License-Identifier: Apache-2.0
package org.example.shipping;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.Description;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.thrift.server.TServer;
import org.apache.thrift.server.TThreadPoolServer;
import org.apache.thrift.transport.TServerSocket;
import org.apache.thrift.transport.TTransportException;
import org.example.shipping.api.Booking;
import org.example.shipping.api.Carrier;
import org.example.shipping.api.Undeliverable;

/** A carrier: an ordinary Thrift server that registers its description. It reads the registry's address from TAGBAHN_REGISTRY. */
public final class Provider {

    private Provider() {}

    public static void main(String[] args) throws TTransportException {
        if (args.length != 3) {
            System.err.println("usage: Provider NAME DESCRIPTION-FILE PORT");
            System.exit(2);
        }
        String name = args[0];
        Path description = Path.of(args[1]);
        Carrier.Iface handler = shipment -> {
            if ("Atlantis".equals(shipment.destination)) {
                throw new Undeliverable("no route to Atlantis");
            }
            return new Booking(name);
        };
        InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
        TServerSocket socket = new TServerSocket(new InetSocketAddress(loopback, Integer.parseInt(args[2])));
        TServer server =
                new TThreadPoolServer(new TThreadPoolServer.Args(socket).processor(new Carrier.Processor<>(handler)));
        HostPort address =
                HostPort.parse("127.0.0.1:" + socket.getServerSocket().getLocalPort());

        RegistryClient registry = RegistryClient.connect(RegistryClientConfig.fromEnvironment());
        Instance instance = Instance.of(new ServiceName(name), address);
        registry.register(instance, Description.read(description).tags());
        registry.closeOnShutdown(Duration.ofSeconds(5), server::stop);

        System.out.println("ready " + address);
        server.serve();
    }
}
