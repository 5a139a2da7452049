// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc.codec;

import java.nio.ByteBuffer;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TField;
import org.apache.thrift.protocol.TList;
import org.apache.thrift.protocol.TMap;
import org.apache.thrift.protocol.TMessage;
import org.apache.thrift.protocol.TProtocolException;
import org.apache.thrift.protocol.TSet;
import org.apache.thrift.protocol.TStruct;
import org.apache.thrift.protocol.TType;

/** Thrift's binary protocol. Writes strict messages, which start with a version, and also reads non-strict ones. */
public final class BinaryProtocol extends BufferProtocol {

    public static final int VERSION = 0x80010000;
    private static final int VERSION_MASK = 0xFFFF0000;

    BinaryProtocol(MessageLimits limits) {
        super(limits);
    }

    @Override
    public TMessage readMessageBegin() throws TException {
        int versionAndType = readI32();
        if (versionAndType >= 0) {
            // Non-strict: the number is the length of the name, and the type follows the name.
            return new TMessage(readName(versionAndType), readByte(), readI32());
        }
        if ((versionAndType & VERSION_MASK) != VERSION) {
            throw new TProtocolException(
                    TProtocolException.BAD_VERSION,
                    "unsupported protocol version " + Integer.toHexString(versionAndType));
        }
        String name = readName(readI32());
        return new TMessage(name, (byte) versionAndType, readI32());
    }

    @Override
    public TStruct readStructBegin() throws TException {
        enter();
        return ANONYMOUS;
    }

    @Override
    public void readStructEnd() {
        leave();
    }

    @Override
    public TField readFieldBegin() throws TException {
        byte type = readByte();
        return type == TType.STOP ? field(TType.STOP, (short) 0) : field(type, readI16());
    }

    @Override
    public TMap readMapBegin() throws TException {
        enter();
        TMap map = new TMap(in.readByte(), in.readByte(), in.readInt());
        if (map.size != 0) {
            checkEntries(map.size, getMinSerializedSize(map.keyType) + getMinSerializedSize(map.valueType));
        }
        return map;
    }

    @Override
    public TList readListBegin() throws TException {
        enter();
        TList list = new TList(in.readByte(), in.readInt());
        if (list.size != 0) {
            checkEntries(list.size, getMinSerializedSize(list.elemType));
        }
        return list;
    }

    @Override
    public TSet readSetBegin() throws TException {
        return new TSet(readListBegin());
    }

    @Override
    public boolean readBool() throws TException {
        return readByte() == 1;
    }

    @Override
    public byte readByte() throws TException {
        return in.readByte();
    }

    @Override
    public short readI16() throws TException {
        return in.readShort();
    }

    @Override
    public int readI32() throws TException {
        return in.readInt();
    }

    @Override
    public long readI64() throws TException {
        return in.readLong();
    }

    @Override
    public double readDouble() throws TException {
        return Double.longBitsToDouble(readI64());
    }

    @Override
    public String readString() throws TException {
        return readText(readI32());
    }

    @Override
    public ByteBuffer readBinary() throws TException {
        return readBytes(readI32());
    }

    @Override
    public void writeMessageBegin(TMessage message) throws TException {
        writeI32(VERSION | (message.type & 0xFF));
        writeName(message.name);
        writeI32(message.seqid);
    }

    @Override
    public void writeStructBegin(TStruct struct) {}

    @Override
    public void writeStructEnd() {}

    @Override
    public void writeFieldBegin(TField field) throws TException {
        out.writeByte(field.type);
        out.writeShort(field.id);
    }

    @Override
    public void writeFieldStop() throws TException {
        writeByte(TType.STOP);
    }

    @Override
    public void writeMapBegin(TMap map) throws TException {
        out.writeByte(map.keyType);
        out.writeByte(map.valueType);
        out.writeInt(map.size);
    }

    @Override
    public void writeListBegin(TList list) throws TException {
        out.writeByte(list.elemType);
        out.writeInt(list.size);
    }

    @Override
    public void writeSetBegin(TSet set) throws TException {
        out.writeByte(set.elemType);
        out.writeInt(set.size);
    }

    @Override
    public void writeBool(boolean value) throws TException {
        writeByte(value ? (byte) 1 : (byte) 0);
    }

    @Override
    public void writeByte(byte value) throws TException {
        out.writeByte(value);
    }

    @Override
    public void writeI16(short value) throws TException {
        out.writeShort(value);
    }

    @Override
    public void writeI32(int value) throws TException {
        out.writeInt(value);
    }

    @Override
    public void writeI64(long value) throws TException {
        out.writeLong(value);
    }

    @Override
    public void writeDouble(double value) throws TException {
        writeI64(Double.doubleToLongBits(value));
    }

    @Override
    void writeLength(int bytes) throws TException {
        writeI32(bytes);
    }

    @Override
    public int getMinSerializedSize(byte type) throws TException {
        return bytesMin(type);
    }

    public static int bytesMin(byte type) throws TProtocolException {
        return switch (type) {
            case TType.BOOL, TType.BYTE, TType.STRUCT -> 1;
            case TType.I16 -> 2;
            case TType.I32, TType.STRING -> 4;
            case TType.LIST, TType.SET -> 5;
            case TType.MAP -> 6;
            case TType.I64, TType.DOUBLE -> 8;
            case TType.UUID -> 16;
            default -> throw new TProtocolException(TProtocolException.INVALID_DATA, "unknown type " + type);
        };
    }
}
