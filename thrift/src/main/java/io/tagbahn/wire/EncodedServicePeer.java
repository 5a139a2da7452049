// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.wire;

import io.tagbahn.model.Instance;
import io.tagbahn.rpc.codec.CachedEncoding;
import io.tagbahn.thrift.ServicePeer;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TProtocol;

/**
 * A peer that answers are made of: it can be written, as often as it is asked for, and nothing else. Its fields are not
 * set; the bytes are kept in place of them, which takes less room and a tenth of the time.
 */
@SuppressWarnings("HidingField") // that of the generated class stays unset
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
