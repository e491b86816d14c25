import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { SeededRandom } from '../random.ts';
import { filterTar, type TarRules } from './tar-filter.ts';
import { paxHeader, tarEnd, TarError, tarHeader, tarPadding } from './tar-header.ts';

function entry(name: string, type = '0', records: Record<string, string> = {}, data = ''): Buffer {
  const header = tarHeader({ name: 'short', type, size: data.length });
  return Buffer.concat([
    paxHeader(Object.entries({ path: name, ...records })),
    header,
    Buffer.from(data),
    tarPadding(data.length),
  ]);
}
const link = (name: string, linkpath: string, type = '2'): Buffer => entry(name, type, { linkpath });
const sparse = (map: string, data: string): Buffer =>
  entry(
    's',
    '0',
    { 'GNU.sparse.major': '1', 'GNU.sparse.minor': '0', 'GNU.sparse.realsize': '9000' },
    map.padEnd(512, '\0') + data,
  );
const filter = (entries: readonly Buffer[], rules?: TarRules): Promise<Buffer> =>
  buffer(filterTar(Readable.from([...entries, tarEnd()]), rules));

const valid = [
  entry('a/', '5'),
  entry('a/b', '0', {}, 'text'),
  link('a/l', '/etc'),
  link('a/h', 'a/b', '1'),
  sparse('1\n8000\n2\n', 'ab'),
];

test('passes files, links and sparse files, and its output passes unchanged', async () => {
  const output = await filter(valid);
  expect(output.toString('latin1')).toMatch(/path=a\/b\n[^]*text[^]*linkpath=\/etc\n[^]*GNU.sparse.name=s\n/);
  expect((await buffer(filterTar(Readable.from([output])))).equals(output)).toBe(true);
});

test.each<[string, readonly Buffer[], string]>([
  ['an absolute path', [entry('/etc/x')], 'escapes the target'],
  ['a path with ..', [entry('a/../../x')], 'escapes the target'],
  ['a hard link that escapes the directory', [link('h', '../x', '1')], 'escapes the target'],
  ['a sparse name that escapes the directory', [entry('x', '0', { 'GNU.sparse.name': '../x' })], 'escapes the target'],
  ['a file behind a link', [link('l', 'a'), entry('./l//x')], 'under a symbolic link'],
  ['a directory that replaces a link', [link('l', '/etc'), entry('l/', '5')], 'under a symbolic link'],
  ['a hard link to a file behind a link', [link('l', '/etc'), link('h', 'l/x', '1')], 'under a symbolic link'],
  ['a file behind a hard link to a link', [link('l', '/etc'), link('h', 'l', '1'), entry('h/x')], 'under a symbolic'],
  ['a link where the rules forbid one', [link('plain', '/etc')], 'is a link or device'],
  ['a FIFO where the rules forbid one', [entry('plain', '6')], 'is a link or device'],
  ['a directory with data', [entry('d', '5', {}, 'x')], 'is invalid'],
  ['a negative size', [entry('x', '0', { size: '-512' })], 'is invalid'],
  ['a sparse map that is larger than its entry', [sparse('1\n0\n5000\n', 'ab')], 'sparse file "s" is invalid'],
  ['more data than allowed', [entry('x', '0', { size: String(2 ** 40) })], 'unpacks to more than 1 MiB'],
  ['a header of 1 GiB', [tarHeader({ name: 'x', type: 'x', size: 2 ** 30 })], 'oversized header'],
  ['a truncated file', [tarHeader({ name: 'x', type: '0', size: 5000 })], 'it is truncated'],
])('rejects %s', async (_, entries, message) => {
  await expect(filter(entries, { bytesMax: 2 ** 20, mustBePlain: (path) => path === 'plain' })).rejects.toThrow(
    message,
  );
});

test('a corrupt archive either passes or throws a TarError', async () => {
  const random = new SeededRandom(1);
  for (let round = 0; round < 300; round++) {
    const bytes = Buffer.concat(valid);
    // The header fields are at the start of each block.
    bytes[512 * Math.floor((random.next() * bytes.length) / 512) + Math.floor(random.next() * 40)] =
      random.next() * 128;
    await filter([bytes]).catch((error: unknown) => expect(error).toBeInstanceOf(TarError));
  }
});
