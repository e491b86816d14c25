import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { removeTree } from '../../../pkg/base/files/file-tree.ts';
import * as mountTable from '../../../pkg/cluster/host/mount-points.ts';
import { VolumeCopies } from '../../../pkg/node/checkpoint/pods/volume-copies.ts';

jest.mock('../../../pkg/cluster/host/mount-points.ts', () => ({ mountPoints: jest.fn() }));

let directory: string;
let volume: string;
let copies: VolumeCopies;

const inVolume = (script: string) => execFileSync('bash', ['-ec', script], { cwd: volume, encoding: 'latin1' });
const describeVolume = () => inVolume(`find . -printf '%p %y %m %n %T@ %l\\n' -type f -execdir md5sum {} + | sort`);
const deepTree = 'for level in {1..25}; do name=$(printf "%0200d" 0); mkdir $name; cd $name; done; echo deep > file';

function setMounts(...names: string[]) {
  const mounts = names.map((name) => ({
    path: path.join(volume, name),
    device: '0:1',
    root: '/',
    options: ['rw'],
    isShared: false,
    isSlave: false,
    type: 'tmpfs',
    fileSystemOptions: [],
  }));
  jest.mocked(mountTable.mountPoints).mockReturnValue(mounts);
}

beforeEach(async () => {
  setMounts();
  directory = mkdtempSync(path.join(tmpdir(), 'volume-copies-'));
  volume = path.join(directory, 'volume');
  mkdirSync(volume);
  inVolume(`mkdir -p a/b c; echo one > a/b/file; ln a/b/file c/link; ln -s a/b symbolic; echo two > $'odd \\n\\xff'
    echo three > untouched; mkdir ../outside; echo four > ../outside/link; sleep 0.02`);
  copies = new VolumeCopies(path.join(directory, 'copies'));
  await copies.save('first', [volume, volume, `${volume}-missing`], [String(statSync(`${volume}/untouched`).ino)]);
});
afterEach(() => removeTree(directory));

test.each([
  [
    'an edit that keeps the size and the time',
    'cp -p a/b/file ../time; echo eno > a/b/file; touch -r ../time a/b/file',
  ],
  ['new modes', 'chmod 700 . a c/link'],
  ['new files', 'mkdir -p c/new/directory; touch c/new/directory/file ./-v'],
  ['a removed hard link', 'rm c/link'],
  ['a renamed directory', 'mv a renamed'],
  ['two swapped directories', 'mv a swap; mv c a; mv swap c'],
  ['a directory that has become a link', 'rm -r c; ln -s ../outside c'],
  ['a file that has become a directory', 'rm symbolic; mkdir -p symbolic/directory'],
  ['a name that is not UTF-8', `echo changed > $'odd \\n\\xff'; touch $'\\xfe'`],
  ['a very deep tree', deepTree],
  ['the removal of the volume', 'rm -r "$PWD"'],
])('%s is found and undone', async (_, script) => {
  const before = describeVolume();
  expect(await copies.findChanged('first', [volume])).toEqual([]);
  inVolume(script);
  expect(await copies.findChanged('first', [volume])).toEqual([volume]);
  await copies.restore('first', [volume]);
  expect(describeVolume()).toBe(before);
  expect(inVolume('cat ../outside/link')).toBe('four\n');
  expect(await copies.findChanged('first', [volume])).toEqual([]);
});

test('an unchanged file is not copied again', async () => {
  const { ctimeMs } = statSync(`${volume}/untouched`);
  inVolume('echo changed > c/link');
  await copies.restore('first', [volume]);
  expect(statSync(`${volume}/untouched`).ctimeMs).toBe(ctimeMs);
});

test('two checkpoints can take turns, also with a very deep tree', async () => {
  const first = describeVolume();
  inVolume(deepTree);
  await copies.save('second', [volume], []);
  await copies.restore('first', [volume]);
  expect(describeVolume()).toBe(first);
  await copies.restore('second', await copies.findChanged('second', [volume]));
  expect(inVolume('find . -mindepth 20 -name file -execdir cat {} +')).toBe('deep\n');
});

test('a new volume is removed', async () => {
  const added = path.join(directory, 'outside');
  await copies.restore('first', await copies.findChanged('first', [volume, added]));
  expect(existsSync(added)).toBe(false);
});

test('a volume can be a single file', async () => {
  const file = `${volume}/untouched`;
  inVolume('chmod 640 untouched');
  await copies.save('second', [file], []);
  inVolume('echo changed >> untouched; chmod 600 untouched');
  await copies.restore('second', [file]);
  expect(inVolume('cat untouched; stat -c %a untouched')).toBe('three\n640\n');
  expect(await copies.findChanged('second', [file])).toEqual([]);
});

test('an extended attribute that a test has added to a directory is removed', async () => {
  const tar = 'tar --xattrs --xattrs-include="user.*" --no-recursion';
  const listAttributes = () => inVolume(`${tar} -c a | ${tar} -tvv`);
  inVolume(`tar --format=posix --pax-option=SCHILY.xattr.user.test:=1 --no-recursion -c a | ${tar} -x`);
  expect(listAttributes()).toContain('user.test');
  await copies.restore('first', [volume]);
  expect(listAttributes()).not.toContain('user.test');
});

test('a directory that became a volume only later gets its files back, and a new one loses its parents', async () => {
  const roles = new Map([
    ['/', 'ignored'],
    [directory, 'data'],
    [`${directory}/copies`, 'busy'],
  ] as const);
  await copies.saveRest('first', roles);
  inVolume('echo changed > ../outside/link; touch ../outside/new; mkdir -p ../created/below');
  await copies.restore('first', [`${directory}/outside`, `${directory}/created/below`]);
  expect(inVolume('cat ../outside/*')).toBe('four\n');
  expect(readdirSync(directory).sort()).toEqual(['copies', 'outside', 'volume']);
});

describe('a mount inside a volume', () => {
  test('is neither copied nor compared', async () => {
    inVolume('mkdir "c/[host]"');
    setMounts('c/[host]');
    await copies.save('second', [volume], []);
    inVolume('touch "c/[host]/new"');
    expect(readdirSync(path.join(directory, 'copies/second/0/data/c'))).toEqual(['link']);
    expect(await copies.findChanged('second', [volume])).toEqual([]);
  });

  test.each([
    ['some files', 'true'],
    ['the whole volume', deepTree],
  ])('keeps its files during the restore of %s', async (_, script) => {
    inVolume('rm a/b/file untouched; mkdir -p new/host; echo host | tee a/b/file a/b/new new/host/file new/file');
    inVolume(script);
    setMounts('a/b', 'new/host');
    await copies.restore('first', [volume]);
    expect(inVolume('cat a/b/file a/b/new new/host/file')).toBe('host\nhost\nhost\n');
    expect(inVolume('cat untouched c/link')).toBe('three\none\n');
    expect(existsSync(`${volume}/new/file`)).toBe(false);
  });

  test('keeps its files when the volume is removed', async () => {
    await copies.save('empty', [], []);
    setMounts('a/b');
    await copies.restore('empty', [volume]);
    expect(inVolume('find . ! -type d')).toBe('./a/b/file\n');
  });
});

test('missing copies are reported before anything changes', async () => {
  await copies.save('second', [volume], []);
  await copies.removeExcept(['second']);
  expect(readdirSync(path.join(directory, 'copies'))).toEqual(['second']);
  await expect(copies.findChanged('first', [volume])).rejects.toThrow('lacks its part of the checkpoint');
  await removeTree(path.join(directory, 'copies/second/0/data'));
  await expect(copies.findChanged('second', [volume])).rejects.toThrow(`copy of ${volume} is missing`);
});

test('a socket that a process has replaced is removed', async () => {
  const listen = `${process.execPath} -e "net.createServer().listen('socket', () => process.reallyExit(0))"`;
  inVolume(listen);
  await copies.save('second', [volume], []);
  await removeTree(path.join(directory, 'copies/second/0/data/socket'));
  inVolume(`rm socket; sleep 0.02; ${listen}`);
  await copies.restore('second', [volume]);
  expect(existsSync(path.join(volume, 'socket'))).toBe(false);
});
