// SPDX-License-Identifier: Apache-2.0
// Compares the npm package's binary protocol with that of the Thrift library, and feeds it damaged messages.
const assert = require('node:assert/strict');
const { test } = require('node:test');
const { TBinaryProtocol, TFramedTransport, Thrift } = require('thrift');
const types = require('./node_modules/tagbahn/generated/tagbahn_types.js');
const { MessageWriter, frameDecoder } = require('./node_modules/tagbahn/lib/protocol.js');

const QUERY = new types.RegisterQuery({
  instance: { serviceName: 'café 😀', host: '', port: -1, namedPorts: { admin: 65535 }, metadata: { a: 'b' }, locality: {} },
  serviceTags: ['eu', ''],
  generation: Number.MAX_SAFE_INTEGER,
  leaseMillis: -1,
  persistent: true,
});

function encode(Protocol, writeBody) {
  let frame;
  const keep = (bytes) => { frame = bytes; };
  const transport = Protocol === MessageWriter ? { write: keep, flush() {} } : new TFramedTransport(undefined, keep);
  const output = new Protocol(transport);
  output.writeMessageBegin('advertise', Thrift.MessageType.CALL, 7);
  writeBody(output);
  output.writeMessageEnd();
  transport.flush();
  return frame;
}

function decode(chunks, Type = types.RegisterQuery) {
  const values = [];
  const receive = frameDecoder((input) => {
    input.readMessageBegin();
    values.push(new Type());
    values.at(-1)[Symbol.for('read')](input);
  });
  chunks.forEach((chunk) => receive(chunk));
  return values;
}

const writeQuery = (output) => QUERY[Symbol.for('write')](output);
const FRAME = encode(TBinaryProtocol, writeQuery);

test('writes what the library writes', () => {
  assert.deepEqual(encode(MessageWriter, writeQuery), FRAME);
});

test('reads what the library writes, however the stream is cut', () => {
  const stream = Buffer.concat([FRAME, FRAME]);
  for (let cut = 0; cut <= stream.length; cut++) {
    assert.deepEqual(decode([stream.subarray(0, cut), stream.subarray(cut)]), [QUERY, QUERY]);
  }
});

test('skips unknown fields of every type', () => {
  const frame = encode(TBinaryProtocol, (output) => {
    const samples = { BOOL: true, BYTE: 1, I16: 1, I32: 1, I64: 1, DOUBLE: 1.5, STRING: 'text' };
    for (const [type, value] of Object.entries(samples)) {
      output.writeFieldBegin('', Thrift.Type.SET, 90);
      output.writeSetBegin(Thrift.Type[type], 1);
      output[`write${type[0]}${type.slice(1).toLowerCase()}`](value);
    }
    output.writeFieldBegin('', Thrift.Type.STRUCT, 91);
    writeQuery(output);
    new types.Locality({ zone: 'east' })[Symbol.for('write')](output);
  });
  assert.equal(decode([frame], types.Locality)[0].zone, 'east');
});

test('refuses a frame that is too large or too deep', () => {
  assert.throws(() => decode([Buffer.from('HTTP')]), /more than 16384000 bytes/);
  const deep = encode(TBinaryProtocol, (output) => {
    Array.from({ length: 100 }, () => output.writeFieldBegin('', Thrift.Type.STRUCT, 90));
  });
  assert.throws(() => decode([deep]), /nested more than 64/);
});

test('a damaged message gives a value or a protocol error', () => {
  let state = Number(process.env.SEED ?? 1);
  const below = (bound) => (state = (state * 48271) % 2147483647) % bound;
  for (let round = 0; round < 5000; round++) {
    const frame = Buffer.from(FRAME);
    for (let changes = 1 + below(3); changes > 0; changes--) {
      frame[below(frame.length)] = below(2) ? below(17) : below(256);
    }
    try {
      decode([frame]);
    } catch (error) {
      assert.ok(error instanceof RangeError || error instanceof Thrift.TProtocolException, `${frame.toString('hex')}: ${error}`);
    }
  }
});
