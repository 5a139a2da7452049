// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.thrift.TBase;
import org.apache.thrift.TException;
import org.apache.thrift.TFieldIdEnum;
import org.apache.thrift.TUnion;
import org.apache.thrift.meta_data.EnumMetaData;
import org.apache.thrift.meta_data.FieldMetaData;
import org.apache.thrift.meta_data.FieldValueMetaData;
import org.apache.thrift.meta_data.ListMetaData;
import org.apache.thrift.meta_data.MapMetaData;
import org.apache.thrift.meta_data.SetMetaData;
import org.apache.thrift.meta_data.StructMetaData;
import org.apache.thrift.protocol.TCompactProtocol;
import org.apache.thrift.protocol.TField;
import org.apache.thrift.protocol.TList;
import org.apache.thrift.protocol.TMap;
import org.apache.thrift.protocol.TProtocol;
import org.apache.thrift.protocol.TSet;
import org.apache.thrift.protocol.TStruct;
import org.apache.thrift.protocol.TType;
import org.apache.thrift.transport.TMemoryBuffer;
import org.apache.thrift.transport.TMemoryInputTransport;
import org.jspecify.annotations.Nullable;

/** Generates compact-protocol messages and reads them without a schema. */
final class AnyMessage {

    /** A field that no message has. */
    static final short LATER_FIELD = 2_000;

    private AnyMessage() {}

    /** One value with its type. */
    record Value(byte type, Object value) {}

    /** The fields of a struct, by id. */
    record Fields(Map<Short, Value> byId) {}

    /** Creates a message with every field set to a value derived from its id. */
    static TBase<?, ?> filled(Class<?> type, int variant) {
        TBase<?, ?> message = newInstance(type);
        fill(message, variant);
        return message;
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // the generated types register themselves under their own class
    private static <F extends TFieldIdEnum> void fill(TBase<?, F> message, int variant) {
        Map<F, FieldMetaData> fields =
                new TreeMap<>((one, other) -> Short.compare(one.getThriftFieldId(), other.getThriftFieldId()));
        FieldMetaData.getStructMetaDataMap((Class) message.getClass())
                .forEach((field, data) -> fields.put((F) field, (FieldMetaData) data));
        List<F> wanted = new ArrayList<>(fields.keySet());
        if (message instanceof TUnion<?, ?>) {
            wanted = List.of(wanted.get(variant % wanted.size()));
        }
        for (F field : wanted) {
            message.setFieldValue(
                    field,
                    value(Objects.requireNonNull(fields.get(field)).valueMetaData, field.getThriftFieldId(), variant));
        }
    }

    private static Object value(FieldValueMetaData data, int number, int variant) {
        return switch (data) {
            case StructMetaData struct -> filled(struct.structClass, variant);
            case EnumMetaData of -> {
                Object[] constants = of.enumClass.getEnumConstants();
                yield constants[number % constants.length];
            }
            case ListMetaData list ->
                new ArrayList<>(List.of(
                        value(list.elemMetaData, number, variant), value(list.elemMetaData, number + 1, variant + 1)));
            case SetMetaData set -> new HashSet<>(List.of(value(set.elemMetaData, number, variant)));
            case MapMetaData map ->
                new HashMap<>(
                        Map.of(value(map.keyMetaData, number, variant), value(map.valueMetaData, number, variant)));
            default ->
                switch (data.type) {
                    case TType.BOOL -> true;
                    case TType.BYTE -> (byte) number;
                    case TType.I16 -> (short) (100 + number);
                    case TType.I32 -> 10_000 + number;
                    case TType.I64 -> 10_000_000_000L + number;
                    case TType.DOUBLE -> number + 0.5;
                    default ->
                        data.isBinary()
                                ? ByteBuffer.wrap(new byte[] {(byte) number, (byte) 0xFF})
                                : "text-" + number + "-ä";
                };
        };
    }

    static TBase<?, ?> newInstance(Class<?> type) {
        try {
            return (TBase<?, ?>) type.getDeclaredConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(type.getName(), e);
        }
    }

    static byte[] bytes(TBase<?, ?> message) {
        try {
            TMemoryBuffer out = new TMemoryBuffer(256);
            message.write(new TCompactProtocol(out));
            return Arrays.copyOf(out.getArray(), out.length());
        } catch (TException e) {
            throw new AssertionError(message.getClass().getName(), e);
        }
    }

    static TBase<?, ?> read(Class<?> type, byte[] bytes) throws TException {
        TBase<?, ?> message = newInstance(type);
        message.read(new TCompactProtocol(new TMemoryInputTransport(bytes)));
        return message;
    }

    /** Decodes the fields in the bytes. */
    static Fields fields(byte[] bytes) throws TException {
        return struct(new TCompactProtocol(new TMemoryInputTransport(bytes)));
    }

    private static Fields struct(TProtocol in) throws TException {
        Map<Short, Value> fields = new TreeMap<>();
        in.readStructBegin();
        for (TField field = in.readFieldBegin(); field.type != TType.STOP; field = in.readFieldBegin()) {
            fields.put(field.id, new Value(field.type, value(in, field.type)));
            in.readFieldEnd();
        }
        in.readStructEnd();
        return new Fields(fields);
    }

    private static Object value(TProtocol in, byte type) throws TException {
        return switch (type) {
            case TType.BOOL -> in.readBool();
            case TType.BYTE -> in.readByte();
            case TType.I16 -> in.readI16();
            case TType.I32 -> in.readI32();
            case TType.I64 -> in.readI64();
            case TType.DOUBLE -> in.readDouble();
            case TType.STRING -> {
                ByteBuffer read = in.readBinary();
                yield HexFormat.of()
                        .formatHex(
                                read.array(), read.arrayOffset() + read.position(), read.arrayOffset() + read.limit());
            }
            case TType.STRUCT -> struct(in);
            case TType.MAP -> {
                TMap map = in.readMapBegin();
                Map<Object, Object> entries = new HashMap<>();
                for (int i = 0; i < map.size; i++) {
                    Value key = new Value(map.keyType, value(in, map.keyType));
                    entries.put(key, new Value(map.valueType, value(in, map.valueType)));
                }
                yield entries;
            }
            case TType.SET -> {
                TSet set = in.readSetBegin();
                yield elements(in, set.elemType, set.size);
            }
            case TType.LIST -> {
                TList list = in.readListBegin();
                yield elements(in, list.elemType, list.size);
            }
            default -> throw new AssertionError("type " + type);
        };
    }

    private static List<Value> elements(TProtocol in, byte type, int size) throws TException {
        List<Value> elements = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            elements.add(new Value(type, value(in, type)));
        }
        return elements;
    }

    /** Returns whether {@code all} contains everything in {@code part}. */
    static boolean says(@Nullable Object all, Object part) {
        return switch (part) {
            case Fields fields ->
                all instanceof Fields more
                        && fields.byId().entrySet().stream()
                                .allMatch(field -> says(more.byId().get(field.getKey()), field.getValue()));
            case Value one ->
                all instanceof Value other && one.type() == other.type() && says(other.value(), one.value());
            case List<?> list -> {
                if (!(all instanceof List<?> more) || more.size() != list.size()) {
                    yield false;
                }
                for (int i = 0; i < list.size(); i++) {
                    if (!says(more.get(i), list.get(i))) {
                        yield false;
                    }
                }
                yield true;
            }
            default -> part.equals(all);
        };
    }

    /** Adds unknown fields to every struct that has more than one field. */
    static byte[] withLaterFields(byte[] bytes) throws TException {
        TMemoryBuffer out = new TMemoryBuffer(256);
        write(new TCompactProtocol(out), fields(bytes));
        return Arrays.copyOf(out.getArray(), out.length());
    }

    private static void write(TProtocol out, Fields fields) throws TException {
        out.writeStructBegin(new TStruct());
        for (Map.Entry<Short, Value> field : fields.byId().entrySet()) {
            out.writeFieldBegin(new TField("", field.getValue().type(), field.getKey()));
            write(out, field.getValue());
            out.writeFieldEnd();
        }
        if (fields.byId().size() != 1) { // a struct with one field may be a union, which cannot have a second

            out.writeFieldBegin(new TField("", TType.STRING, LATER_FIELD));
            out.writeString("later");
            out.writeFieldEnd();
            out.writeFieldBegin(new TField("", TType.STRUCT, (short) (LATER_FIELD + 1)));
            out.writeStructBegin(new TStruct());
            out.writeFieldStop();
            out.writeStructEnd();
            out.writeFieldEnd();
        }
        out.writeFieldStop();
        out.writeStructEnd();
    }

    private static void write(TProtocol out, Value value) throws TException {
        switch (value.type()) {
            case TType.BOOL -> out.writeBool((Boolean) value.value());
            case TType.BYTE -> out.writeByte((Byte) value.value());
            case TType.I16 -> out.writeI16((Short) value.value());
            case TType.I32 -> out.writeI32((Integer) value.value());
            case TType.I64 -> out.writeI64((Long) value.value());
            case TType.DOUBLE -> out.writeDouble((Double) value.value());
            case TType.STRING -> out.writeBinary(ByteBuffer.wrap(HexFormat.of().parseHex((String) value.value())));
            case TType.STRUCT -> write(out, (Fields) value.value());
            case TType.MAP -> {
                Map<?, ?> entries = (Map<?, ?>) value.value();
                Map.Entry<?, ?> first = entries.entrySet().iterator().next();
                out.writeMapBegin(
                        new TMap(((Value) first.getKey()).type(), ((Value) first.getValue()).type(), entries.size()));
                for (Map.Entry<?, ?> entry : entries.entrySet()) {
                    write(out, (Value) entry.getKey());
                    write(out, (Value) entry.getValue());
                }
                out.writeMapEnd();
            }
            case TType.SET, TType.LIST -> {
                List<?> elements = (List<?>) value.value();
                byte type = elements.isEmpty() ? TType.STRING : ((Value) elements.get(0)).type();
                if (value.type() == TType.SET) {
                    out.writeSetBegin(new TSet(type, elements.size()));
                } else {
                    out.writeListBegin(new TList(type, elements.size()));
                }
                for (Object element : elements) {
                    write(out, (Value) element);
                }
            }
            default -> throw new AssertionError("type " + value.type());
        }
    }

    static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex);
    }
}
