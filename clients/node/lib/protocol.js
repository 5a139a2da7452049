// SPDX-License-Identifier: Apache-2.0
'use strict';

// Thrift's framed binary protocol, with the methods that the generated code calls. The Thrift library's own protocols
// require an ES module, which Jest and other CommonJS loaders cannot load.

const VERSION_1 = 0x8001;
const FRAME_BYTES_MAX = 16_384_000;
const DEPTH_MAX = 64;
const [STOP, BOOL, BYTE, DOUBLE, I16, I32, I64, STRING, STRUCT, MAP, SET, LIST, UUID] =
  [0, 2, 3, 4, 6, 8, 10, 11, 12, 13, 14, 15, 16];
const FIXED_BYTES = new Map([[BOOL, 1], [BYTE, 1], [I16, 2], [I32, 4], [I64, 8], [DOUBLE, 8], [UUID, 16]]);

/** Encodes one message, and passes it to the output as a frame. */
class MessageWriter {
  #output;
  /** @type {Buffer[]} */
  #parts = [];

  /** @param {{write: (frame: Buffer) => unknown}} output */
  constructor(output) {
    this.#output = output;
  }

  /** @type {(name: string, kind: number, sequence: number) => void} */
  writeMessageBegin(name, kind, sequence) {
    this.writeI32(0); // The size of the frame, which is known at the end.
    this.writeI32((VERSION_1 << 16) | kind);
    this.writeString(name);
    this.writeI32(sequence);
  }

  writeMessageEnd() {
    const frame = Buffer.concat(this.#parts);
    frame.writeInt32BE(frame.length - 4);
    this.#output.write(frame);
  }

  /** @type {(name: string, type: number, id: number) => void} */
  writeFieldBegin(_name, type, id) {
    this.#parts.push(Buffer.of(type, id >> 8, id));
  }

  writeFieldStop() {
    this.#parts.push(Buffer.of(STOP));
  }

  /** @type {(keyType: number, valueType: number, size: number) => void} */
  writeMapBegin(keyType, valueType, size) {
    this.#parts.push(Buffer.of(keyType, valueType));
    this.writeI32(size);
  }

  /** @type {(elementType: number, size: number) => void} */
  writeListBegin(elementType, size) {
    this.#parts.push(Buffer.of(elementType));
    this.writeI32(size);
  }

  /** @param {boolean} value */
  writeBool(value) {
    this.#parts.push(Buffer.of(value ? 1 : 0));
  }

  /** @param {number} value */
  writeI32(value) {
    this.#append(4).writeInt32BE(value);
  }

  /** @param {number} value */
  writeI64(value) {
    this.#append(8).writeBigInt64BE(BigInt(value));
  }

  /** @param {string} value */
  writeString(value) {
    this.writeBinary(Buffer.from(value));
  }

  /** @param {Buffer} bytes */
  writeBinary(bytes) {
    this.writeI32(bytes.length);
    this.#parts.push(bytes);
  }

  writeStructBegin() {}
  writeStructEnd() {}
  writeFieldEnd() {}
  writeMapEnd() {}
  writeListEnd() {}

  /** @param {number} size */
  #append(size) {
    const part = Buffer.allocUnsafe(size);
    this.#parts.push(part);
    return part;
  }
}

/** Decodes one message. Each method throws a RangeError if the message is malformed. */
class MessageReader {
  #message;
  #position = 0;

  /** @param {Buffer} message */
  constructor(message) {
    this.#message = message;
  }

  readMessageBegin() {
    const header = this.readI32();
    if (header >>> 16 !== VERSION_1) {
      throw new RangeError('the message is not in the binary protocol');
    }
    return { mtype: header & 0xff, fname: this.readString(), rseqid: this.readI32() };
  }

  readFieldBegin() {
    const ftype = this.#readByte();
    return { ftype, fid: ftype === STOP ? 0 : this.#message.readInt16BE(this.#advance(2)) };
  }

  readMapBegin() {
    return { ktype: this.#readByte(), vtype: this.#readByte(), size: this.#readSize() };
  }

  readListBegin() {
    return { etype: this.#readByte(), size: this.#readSize() };
  }

  readBool() {
    return this.#readByte() !== 0;
  }

  readI32() {
    return this.#message.readInt32BE(this.#advance(4));
  }

  /** The registry's 64-bit numbers are times and counts, which a double holds exactly. */
  readI64() {
    return Number(this.#message.readBigInt64BE(this.#advance(8)));
  }

  readDouble() {
    return this.#message.readDoubleBE(this.#advance(8));
  }

  readBinary() {
    return this.#message.subarray(this.#advance(this.#readSize()), this.#position);
  }

  readString() {
    return this.readBinary().toString();
  }

  /**
   * Passes over a value of a field that this package does not know.
   *
   * @param {number} type
   */
  skip(type, depth = 0) {
    const fixedBytes = FIXED_BYTES.get(type);
    if (depth > DEPTH_MAX) {
      throw new RangeError(`the message is nested more than ${DEPTH_MAX} deep`);
    } else if (fixedBytes || type === STRING) {
      this.#advance(fixedBytes ?? this.#readSize());
    } else if (type === STRUCT) {
      for (let field = this.readFieldBegin(); field.ftype !== STOP; field = this.readFieldBegin()) {
        this.skip(field.ftype, depth + 1);
      }
    } else if (type === MAP || type === SET || type === LIST) {
      const types = type === MAP ? [this.#readByte(), this.#readByte()] : [this.#readByte()];
      for (let left = this.#readSize(); left > 0; left--) {
        types.forEach((each) => this.skip(each, depth + 1));
      }
    } else {
      throw new RangeError(`the message has the unknown type ${type}`);
    }
  }

  readMessageEnd() {}
  readStructBegin() {}
  readStructEnd() {}
  readFieldEnd() {}
  readMapEnd() {}
  readListEnd() {}

  #readByte() {
    return this.#message[this.#advance(1)];
  }

  /** Every element takes at least one byte, so no size can exceed the rest of the message. */
  #readSize() {
    const size = this.readI32();
    if (size < 0 || size > this.#message.length - this.#position) {
      throw new RangeError(`the size ${size} does not fit the message`);
    }
    return size;
  }

  /**
   * Returns the position before the move.
   *
   * @param {number} bytes
   */
  #advance(bytes) {
    if (bytes > this.#message.length - this.#position) {
      throw new RangeError('the message ends early');
    }
    this.#position += bytes;
    return this.#position - bytes;
  }
}

/**
 * Returns a function that takes the chunks of a stream, and passes on each message once its frame is complete. The
 * function throws a RangeError for a frame that is too large.
 *
 * @param {(message: MessageReader) => void} onMessage
 * @returns {(chunk: Buffer) => void}
 */
function frameDecoder(onMessage) {
  /** @type {Buffer[]} */
  let chunks = [];
  let received = 0;
  let needed = 4;
  return (chunk) => {
    chunks.push(chunk);
    received += chunk.length;
    while (received >= needed) {
      const bytes = chunks.length === 1 ? chunks[0] : Buffer.concat(chunks);
      const size = bytes.readUInt32BE();
      if (size > FRAME_BYTES_MAX) {
        throw new RangeError(`the frame has more than ${FRAME_BYTES_MAX} bytes`);
      }
      chunks = [bytes];
      needed = 4 + size;
      if (received >= needed) {
        chunks = [bytes.subarray(needed)];
        received -= needed;
        needed = 4;
        onMessage(new MessageReader(bytes.subarray(4, 4 + size)));
      }
    }
  };
}

module.exports = { MessageWriter, frameDecoder };
