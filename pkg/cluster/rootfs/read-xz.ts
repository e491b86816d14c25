import { readFile, writeFile } from 'node:fs/promises';
import { findExecutable } from '../host/find-executable.ts';
import { mustRun } from '../host/run-command.ts';

/** Returns a member of an ar archive, which is the format of a Debian package. */
function member(name: string, content: Buffer): Buffer {
  const header = `${name.padEnd(48)}${String(content.length).padEnd(10)}\`\n`;
  return Buffer.concat([Buffer.from(header), content, Buffer.alloc(content.length % 2, '\n')]);
}

/**
 * Returns the text in an xz file. Node.js cannot decompress that format, and minimal Debian systems lack xz. There,
 * dpkg-deb does it, from a package that is written next to the file.
 */
export async function readXz(file: string): Promise<string> {
  const options = { fix: 'install xz' };
  if (findExecutable('xz') !== undefined) return mustRun('xz', ['-dc', file], options);
  await writeFile(`${file}.deb`, [
    '!<arch>\n',
    member('debian-binary', Buffer.from('2.0\n')),
    member('control.tar', Buffer.alloc(0)),
    member('data.tar.xz', await readFile(file)),
  ]);
  return mustRun('dpkg-deb', ['--fsys-tarfile', `${file}.deb`], options);
}
