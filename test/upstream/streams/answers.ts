/** Runs the cases on a cluster, and reads and writes upstream's answers. */
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { KubeConfig } from '@kubernetes/client-node';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { untilAborted } from '../../../pkg/base/signals.ts';
import type { Answer, Case, Cluster } from './cases/case.ts';
import { commandCases } from './cases/commands.ts';
import { earlyCloseCases } from './cases/early-close.ts';
import { javascriptCases } from './cases/javascript-client.ts';
import { logCases } from './cases/logs.ts';
import { pathCases } from './cases/paths.ts';
import { portCases } from './cases/ports.ts';
import { proxyCases } from './cases/proxies.ts';
import { pythonCases } from './cases/python-client.ts';
import { createFixture, fixtureNodeName } from './fixture/fixture.ts';
import type { Server } from './raw-request.ts';

export const groups: Readonly<Record<string, readonly Case[]>> = {
  commands: commandCases,
  'early-close': earlyCloseCases,
  ports: portCases,
  logs: logCases,
  proxies: proxyCases,
  paths: pathCases,
  javascript: javascriptCases,
  python: pythonCases,
};

/** The answer to each case, by its name. */
export type Answers = ReadonlyMap<string, Answer>;

const concurrentCases = 4;
/** This only ends a case that hangs. */
const caseTimeoutMs = 60_000;
const textLengthMax = 2000;

export function readServer(kubeconfig: string): Server {
  const config = new KubeConfig();
  config.loadFromFile(kubeconfig);
  const { server = '', caData = '' } = config.getCurrentCluster() ?? {};
  const { certData = '', keyData = '' } = config.getCurrentUser() ?? {};
  return { url: server, tls: { ca: atob(caData), cert: atob(certData), key: atob(keyData) } };
}

export async function prepareCluster(kubeconfig: string): Promise<Cluster> {
  const server = readServer(kubeconfig);
  await createFixture(server);
  return { ...server, kubeconfig, nodeName: await fixtureNodeName(server) };
}

/** Replaces what differs between two clusters of the same kind, and the runtime's details about the host and the request. */
function stableText(text: string, { nodeName }: Cluster): string {
  if (text.length > textLengthMax) return `${text.length} bytes, ${createHash('sha256').update(text).digest('hex')}`;
  return text
    .replaceAll(/(?<=OCI runtime exec failed)(\\.|[^"\\])*/g, '...')
    .replace(/(?<=failed to execute portforward).*(IPv4: .*) IPv6 .*/, '... $1')
    .replaceAll(/with \d+ headers/g, 'with N headers')
    .replaceAll(nodeName, 'NODE')
    .replaceAll(/[\da-f]{64}|[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g, 'ID')
    .replaceAll(/\d{4}-\d\d-\d\dT[\d:]{8}\.\d{9}Z/g, 'TIME')
    .replaceAll(/\b(10|172|192)(\.\d+){3}/g, 'IP');
}

async function runCase({ run }: Case, cluster: Cluster): Promise<Answer> {
  const answer = await untilAborted(run(cluster), AbortSignal.timeout(caseTimeoutMs)).catch((err: unknown) => ({
    failure: errorMessage(err),
  }));
  const fields = Object.entries(answer)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => [name, typeof value === 'string' ? stableText(value, cluster) : value] as const);
  return Object.fromEntries(fields.sort(([first], [second]) => first.localeCompare(second)));
}

export async function runCases(cases: readonly Case[], cluster: Cluster): Promise<Answers> {
  const answers = new Map<string, Answer>(cases.map(({ name }) => [name, {}]));
  const remaining = cases.values();
  const work = async (): Promise<void> => {
    for (const next of remaining) answers.set(next.name, await runCase(next, cluster));
  };
  await Promise.all(Array.from({ length: concurrentCases }, work));
  return answers;
}

function recordingPath(group: string): string {
  return path.join(import.meta.dirname, '../recorded/streams', `${group}.jsonl`);
}

export function readRecording(group: string): Answers {
  const lines = readFileSync(recordingPath(group), 'utf8').trimEnd().split('\n');
  return new Map(lines.map((line) => JSON.parse(line) as [string, Answer]));
}

export function writeRecording(group: string, answers: Answers): void {
  writeFileSync(recordingPath(group), [...answers].map((entry) => `${JSON.stringify(entry)}\n`).join(''));
}
