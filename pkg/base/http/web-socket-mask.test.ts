import { applyMask, copyMasked } from './web-socket-mask.ts';

const key = Buffer.from([0x37, 0xfa, 0x21, 0x3d]);

test('the example of RFC 6455 is unmasked', () => {
  const payload = Buffer.from([0x7f, 0x9f, 0x4d, 0x51, 0x58]);
  applyMask(payload, key);
  expect(payload.toString()).toBe('Hello');
});

test.each([0, 1, 2, 3])('a payload of any length is masked at offset %d, and the bytes around it stay', (offset) => {
  for (let length = 0; length < 20; length++) {
    const source = Uint8Array.from({ length }, (_, index) => 200 + index);
    const output = new Uint8Array(24).fill(1);
    const expected = output.slice();
    expected.set(
      source.map((byte, index) => byte ^ key.readUInt8(index % 4)),
      offset,
    );
    copyMasked(source, key, output, offset, length);
    expect(output).toEqual(expected);
  }
});
