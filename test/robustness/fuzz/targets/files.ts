import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { crc32 } from 'node:zlib';
import { createSync, Header } from 'tar';
import { readBlocks } from '../../../../pkg/addons/dns/corefile/blocks.ts';
import { CorefileError } from '../../../../pkg/addons/dns/corefile/corefile-error.ts';
import { serverConfigs } from '../../../../pkg/addons/dns/corefile/server-config.ts';
import { WalError } from '../../../../pkg/etcd/wal/errors.ts';
import type { FileSystem } from '../../../../pkg/etcd/wal/file-system.ts';
import { alignedBytes, encodeFrame, headerBytes, type WalRecord } from '../../../../pkg/etcd/wal/frame.ts';
import { readSegment } from '../../../../pkg/etcd/wal/wal-reader.ts';
import { replay } from '../../../../pkg/etcd/wal/wal-replay.ts';
import { listArchive, readMember } from '../../../../pkg/cluster/saved-files/archive.ts';
import { plainConf } from '../../../../pkg/etcd/raft/types.ts';
import { rejection, utf8, type Target } from '../target.ts';
import { SavedFileError } from '../../../../pkg/cluster/saved-files/saved-file-error.ts';

export function corefile(): Target {
  const transcripts = ['corefile', 'corefile-refused'].map((name) =>
    readFileSync(`pkg/addons/dns/testdata/${name}.txt`, 'utf8'),
  );
  const seeds = transcripts.flatMap((text) =>
    [...text.matchAll(/\n\n((?:.+\n)+?)----\n/g)].map((match) => match[1] as string),
  );
  const words = new Set(seeds.flatMap((text) => text.split(/\s+/).map((word) => ` ${word} `)));
  return {
    seeds: utf8(seeds),
    tokens: [
      ...words,
      '\n',
      'a {\n',
      '}\n',
      '"',
      '#',
      '{$A}',
      'import self\n',
      '(s) {\nimport s\nimport s\n}\n',
      '(',
      '/0',
    ],
    run(input) {
      const source = { file: 'Corefile', text: input.toString() };
      try {
        const blocks = readBlocks(source, {
          environment: { A: 'a' },
          importFiles: (name) => (name === 'self' ? [source] : []),
        });
        serverConfigs(blocks, { defaultPort: 53, readNameservers: () => ['192.0.2.53'] });
        return 'parsed';
      } catch (err) {
        return rejection(err, CorefileError);
      }
    },
  };
}

/** The reader of saved clusters. */
export function tar(): Target {
  const directory = mkdtempSync(path.join(tmpdir(), 'fuzz-tar-'));
  const file = path.join(directory, 'input.tar');
  writeFileSync(path.join(directory, 'manifest.json'), '{}');
  writeFileSync(path.join(directory, 'data'), Buffer.alloc(600, 1));
  createSync({ file, cwd: directory, portable: true, noMtime: true }, ['manifest.json', 'data']);
  const sizes = ['-0000001000\0', '77777777777\0', '00000000000\0', 'zzzzzzzzzzz\0', '           \0', '1e3\0'];
  const binarySizes = ['80000000000000000000ffff', 'fffffffffffffffffffffc00', '800000008000000000000000'];
  const sizeFields = [...utf8(sizes), ...binarySizes.map((hex) => Buffer.from(hex, 'hex'))];
  const link = new Header({ path: 'link', type: 'SymbolicLink', linkpath: '/', size: 0 });
  link.encode();
  return {
    seeds: [readFileSync(file)],
    tokens: [...sizeFields, link.block as Buffer, Buffer.alloc(512), 'ustar'],
    // Replaces the size of one of the two members.
    mutate(input, random) {
      const copy = Buffer.from(input);
      const at = random.next() < 0.5 ? 124 : 1024 + 124;
      if (at < copy.length) sizeFields[Math.floor(random.next() * sizeFields.length)]?.copy(copy, at);
      return copy;
    },
    async run(input) {
      writeFileSync(file, input);
      try {
        for (const member of await listArchive(file)) {
          assert.ok(
            member.bytes >= 0 && member.offset + member.bytes <= input.length,
            'a member lies outside the file',
          );
          await readMember(file, member);
        }
        return 'listed';
      } catch (err) {
        return rejection(err, SavedFileError).replace(file, '');
      }
    },
    close: () => rmSync(directory, { recursive: true }),
  };
}

/** Recomputes the checksums of all frames, so that a change reaches the decoder of records. */
function withChecksums(input: Buffer): Buffer {
  const bytes = Buffer.from(input);
  for (let at = 0; at + headerBytes <= bytes.length; at += alignedBytes(bytes.readUInt32LE(at + 4))) {
    bytes.writeUInt32LE(
      crc32(bytes.subarray(at + headerBytes, at + headerBytes + bytes.readUInt32LE(at + 4))),
      at + 24,
    );
    bytes.writeUInt32LE(crc32(bytes.subarray(at, at + 28)), at + 28);
  }
  return bytes;
}

export function wal(): Target {
  const identity = { clusterId: 1n, memberId: 2n };
  const entry = (index: number): WalRecord => ({
    kind: 'entry',
    entry: { index, term: 1, type: 'normal', data: Buffer.alloc(index * 7, index) },
  });
  const batches: readonly (readonly WalRecord[])[] = [
    [{ kind: 'metadata', ...identity }],
    [entry(1), entry(2), { kind: 'hardState', hardState: { term: 1, vote: 2n, commit: 1 } }],
    [{ kind: 'snapshot', index: 2, term: 1, conf: plainConf([2n, 3n]) }],
    [entry(3), entry(4)],
  ];
  const written = batches.map((records, sequence) => encodeFrame(sequence, sequence, records));
  const segment = { path: 'segment', number: 0, firstIndex: 0 };
  const read = (bytes: Buffer): string => {
    try {
      const content = readSegment({ read: () => bytes } as unknown as FileSystem, segment);
      const { entries, hardState } = replay([content], identity);
      const numbers = [hardState.term, hardState.commit, ...entries.flatMap(({ index, term }) => [index, term])];
      assert.ok(
        numbers.every((number) => Number.isSafeInteger(number) && number >= 0),
        'a term or index is no integer',
      );
      return `torn: ${content.torn}`;
    } catch (err) {
      return rejection(err, WalError);
    }
  };
  return {
    seeds: [Buffer.concat(written), Buffer.concat([...written, Buffer.alloc(1024)])],
    tokens: [...written, Buffer.alloc(8), Buffer.alloc(512), Buffer.from('000000000000f87f', 'hex')],
    run: (input) => `${read(input)}; ${read(withChecksums(input))}`,
  };
}
