import path from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { stringify } from 'yaml';
import { replay } from '../testing/transcript.ts';
import { readBlocks } from './blocks.ts';
import { serverConfigs, type ServerConfig } from './server-config.ts';

const files: Readonly<Record<string, string>> = { 'own.conf': 'log\nerrors\n' };

function configs(text: string): readonly ServerConfig[] {
  const blocks = readBlocks(
    { file: 'Corefile', text },
    {
      environment: { ZONE: 'example.org' },
      importFiles: (pattern) => (files[pattern] === undefined ? [] : [{ file: pattern, text: files[pattern] }]),
    },
  );
  return serverConfigs(blocks, {
    defaultPort: 53,
    readNameservers: (file) => (file === '/etc/resolv.conf' ? ['192.0.2.53', 'fe80::1%eth0'] : undefined),
  });
}

/** Removes default and empty values from a configuration. */
function outline(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(outline);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(
        ([key, inner]) =>
          inner !== undefined && inner !== false && !(Array.isArray(inner) && inner.length === 0) && key !== 'file',
      )
      .map(([key, inner]) => [key, outline(inner)]),
  );
}

function result(text: string): string {
  try {
    return stringify(outline(configs(text)), {
      flowCollectionPadding: false,
      lineWidth: 160,
      collectionStyle: 'flow',
    }).trimEnd();
  } catch (err) {
    return (err as Error).message;
  }
}

test.each(['corefile.txt', 'corefile-refused.txt'])('Corefiles: %s', (name) => {
  const { expected, actual } = replay(path.join(__dirname, '../testdata', name), result);
  expect(actual).toBe(expected);
});

describe('encodings and white space', () => {
  const plain = '.:53 {\n    errors\n    kubernetes cluster.local {\n        pods insecure\n    }\n    cache 30\n}\n';
  const saved: Readonly<Record<string, string>> = {
    'with a byte order mark': `\ufeff${plain}`,
    'with Windows line endings': plain.replaceAll('\n', '\r\n'),
    'with classic Mac OS line endings': plain.replaceAll('\n', '\r'),
    'with tabs': plain.replaceAll('    ', '\t'),
    'with trailing spaces': plain.replaceAll('\n', '  \n'),
    'with no-break spaces': plain.replaceAll('    ', '\u00a0\u00a0'),
    'without a final newline': plain.trimEnd(),
    'with comments and empty lines': plain.replaceAll('\n', ' # why\n\n'),
  };
  test.each(Object.keys(saved))('%s', (how) => {
    const lines = (text: string): unknown =>
      JSON.parse(JSON.stringify(configs(text), (key, value: unknown) => (key === 'line' ? undefined : value)));
    expect(lines(saved[how] ?? '')).toEqual(lines(plain));
  });
});

test('deep nesting and large import cycles are rejected', () => {
  expect(() => configs('a {\n'.repeat(20_000))).toThrow('blocks are nested more than 16 levels deep');
  expect(() => configs(`(s) {\n${'import s\n'.repeat(10_000)}}\nimport s\n`)).toThrow('imports add more than 100000');
});
