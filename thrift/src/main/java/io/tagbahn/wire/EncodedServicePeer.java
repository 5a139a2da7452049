// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.wire;

import io.tagbahn.model.Instance;
import io.tagbahn.rpc.codec.CachedEncoding;
import io.tagbahn.thrift.ServicePeer;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TProtocol;

/**
 * A write-only {@link ServicePeer} for responses. It leaves the generated fields unset and caches the encoded bytes
 * instead, which takes less memory and a tenth of the time to write.
 */
@SuppressWarnings("HidingField") // the generated class's field stays unset
public final class EncodedServicePeer extends ServicePeer {

    private static final long serialVersionUID = 1L;

    private final transient Instance instance;
    private final transient CachedEncoding encoding = new CachedEncoding();

    public EncodedServicePeer(Instance instance) {
        this.instance = instance;
    }

    @Override
    public void write(TProtocol out) throws TException {
        encoding.write(out, protocol -> WireInstance.toPeer(instance).write(protocol));
    }
}
