import { readFileSync } from 'node:fs';
import path from 'node:path';
import { signedText } from './openpgp.ts';

// GnuPG wrote these files. The message has an Ed25519 signature, and one by an RSA subkey.
const read = (name: string): string => readFileSync(path.resolve(__dirname, name), 'utf8');
const [message, keyring] = [read('testdata/signed.asc'), read('testdata/keyring.asc')];
const text = 'Codename: trixie\n- a dash\n\nlast line';

test('returns the text that GnuPG signed, with any line ending', () => {
  expect(signedText(message, keyring)).toBe(text);
  expect(signedText(message.replaceAll('\n', '\r\n'), keyring)).toBe(text);
  expect(signedText(message.replace('trixie', 'trixie \t'), keyring)).toBe(text);
});

test("rejects a changed text, and a key that is not in Debian's keyring", () => {
  expect(signedText(message.replace('trixie', 'sid'), keyring)).toBeUndefined();
  expect(signedText(message, read('../../../deploy/images/debian-archive-keyring.asc'))).toBeUndefined();
});

test('never returns text from outside the signed part', () => {
  expect(signedText(`Codename: sid\n\n${message}`, keyring)).toBeUndefined();
  expect(signedText(message.replace('Hash:', 'Codename: sid\nHash:'), keyring)).toBe(text);
  expect(signedText(`${message}\nCodename: sid\n`, keyring)).toBe(text);
});

test('rejects a message that is cut off before the end of its signatures', () => {
  for (let length = 0; length < message.lastIndexOf('\n=') - 4; length += 7)
    expect([length, signedText(message.slice(0, length), keyring)]).toEqual([length, undefined]);
});
