/** Records how the API of a Kubernetes version differs from that of the version before. See ../README.md. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { minorOf } from '../../../../pkg/base/kubernetes-version.ts';
import { requireKubernetesVersion } from '../../../../pkg/base/parse-kubernetes-version.ts';
import { types } from '../../../../pkg/generated/schema.ts';
import { typeIn } from '../../../../pkg/generated/versioned-schema.ts';
import { goOutput } from '../go-output.ts';
import { apiDelta, type ApiFacts } from './delta.ts';
import { moduleVersions, programOf } from './programs.ts';

async function factsOf(version: string): Promise<ApiFacts> {
  if (!moduleVersions.includes(version)) throw new Error(`test/upstream/oracles/api has no module file ${version}.mod`);
  let text = '';
  for await (const line of goOutput([programOf(version)], ['-facts'])) text += line;
  return JSON.parse(text) as ApiFacts;
}

async function main(version = moduleVersions.at(-1) ?? ''): Promise<void> {
  const previous = requireKubernetesVersion(`1.${minorOf(version) - 1}`, 'the version before: ');
  const declared = Object.keys(types).filter((name) => typeIn(types[name], previous) !== undefined);
  const delta = apiDelta(await factsOf(previous), await factsOf(version), declared);
  const text = JSON.stringify(delta, undefined, 2);
  const file = path.join(import.meta.dirname, `../../recorded/facts/api-delta-${version}.json.gz`);
  writeFileSync(file, gzipSync(text, { level: 9 }));
  process.stdout.write(`${text}\n`);
}

void main(process.argv[2]);
