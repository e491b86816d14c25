import { decodeText } from './text-file.ts';

const text = 'kind: Config\r\nname: Zürich\r\n';

test.each([
  ['UTF-8', Buffer.from(text)],
  ['UTF-8 with a mark', Buffer.concat([Buffer.from([0xef, 0xbb, 0xbf]), Buffer.from(text)])],
  ['UTF-16, little end first', Buffer.concat([Buffer.from([0xff, 0xfe]), Buffer.from(text, 'utf16le')])],
  ['UTF-16, big end first', Buffer.concat([Buffer.from([0xfe, 0xff]), Buffer.from(text, 'utf16le').swap16()])],
])('reads %s', (_, bytes) => {
  expect(decodeText(bytes)).toBe(text);
});

test('rejects a legacy code page instead of guessing', () => {
  expect(() => decodeText(Buffer.from(text, 'latin1'))).toThrow('save it with UTF-8 encoding');
});
