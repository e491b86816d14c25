import { execFile } from 'node:child_process';
import { codec } from '../../../pkg/etcd/wire/codec.ts';
import type { Format, ScenarioStep } from './etcdctl-scenario.ts';
import type { TestServer } from './test-servers.ts';
import type { RealTools } from './test-tools.ts';

/** For tests: runs etcdctl against two servers and compares the outputs. */
export const environment = { ...process.env, ETCDCTL_API: '3' };

export interface Output {
  readonly code: number;
  readonly stdout: Buffer;
  readonly stderr: string;
}

export function runEtcdctl(tools: RealTools, server: TestServer, args: readonly string[], input = ''): Promise<Output> {
  return new Promise((resolve) => {
    const child = execFile(
      tools.etcdctl,
      ['--endpoints', server.endpoint, ...args],
      { env: environment, timeout: 20_000, encoding: 'buffer' },
      (err, stdout, stderr) => {
        resolve({
          code: err === null ? 0 : typeof err.code === 'number' ? err.code : -1,
          stdout,
          stderr: stderr.toString(),
        });
      },
    );
    child.stdin?.on('error', () => undefined);
    child.stdin?.end(input);
  });
}

/** Replaces the server's ports in addresses. Other numbers, such as a hash, can contain the same digits. */
export function withoutPorts(text: string, server: Pick<TestServer, 'clientPort' | 'peerPort'>): string {
  const names: Record<string, string> = { [server.clientPort]: 'CLIENT', [server.peerPort]: 'PEER' };
  return text.replace(/(?<=(?:127\.0\.0\.1|localhost):)\d+/g, (port) => names[port] ?? port);
}

/** Replaces the parts that necessarily differ: ids, ports, terms, times, the sizes of files. */
export function normalize(text: string, server: TestServer): string {
  return (
    withoutPorts(text, server)
      .replace(/"(cluster_id|member_id|raft_term|ID|leader)":"?-?\d+"?/g, '"$1":0')
      .replace(/"(ClusterID|MemberID|RaftTerm|ID)" : \d+/g, '$1')
      .replace(/\b[0-9a-f]{11,16}\b/g, 'ID')
      .replace(/took = [\d.]+[µm]?s/g, 'took')
      .replace(/"took":"[^"]+"|\b[\d.]+[µm]s\b|\b\d+\.\d+s\b/g, 'took')
      .replace(/0x[0-9a-f]+\??/g, 'ADDRESS')
      .replace(/endpoint:\/\/client-[0-9a-f-]+/g, 'TARGET')
      .replace(/"ts":"[^"]+"/g, 'ts')
      // The ids determine the widths of tables and the order of lists.
      .replace(/-{3,}/g, '---')
      .replace(/ {2,}/g, ' ')
      .replace(/remaining\(\d+s\)|"ttl":\d+|"TTL" : \d+/g, 'remaining')
  );
}

function shown(output: Output, format: Format, step: ScenarioStep, server: TestServer): string {
  const decoded =
    format === 'protobuf' && output.code === 0 && step.message !== undefined
      ? decode(step.message, output.stdout)
      : output.stdout.toString();
  // etcdctl logs a failed attempt and prints the same error in its last line.
  const errors = output.stderr
    .split('\n')
    .filter((line) => !line.startsWith('{"level":"warn"'))
    .join('\n');
  return `${normalize(decoded, server)}${normalize(errors, server)}exit ${output.code}`;
}

/** Decodes protobuf output. Some commands print text regardless of the format. */
function decode(message: string, bytes: Buffer): string {
  try {
    return JSON.stringify(codec<object>(message).decode(bytes));
  } catch {
    return bytes.toString();
  }
}

/** Runs the steps in order against both servers and returns the unexpected differences. */
export async function differencesOf(
  tools: RealTools,
  real: TestServer,
  ours: TestServer,
  steps: readonly ScenarioStep[],
): Promise<string[]> {
  const differences: string[] = [];
  for (const step of steps) {
    for (const format of step.formats ?? ['simple', 'json']) {
      const args = [...step.args, ...(format === 'simple' ? [] : ['-w', format])];
      const [expected, actual] = await Promise.all(
        [real, ours].map(async (server) =>
          shown(await runEtcdctl(tools, server, args, step.input), format, step, server),
        ),
      );
      if (step.differs !== undefined && expected !== actual && step.differs.ours.test(actual ?? '')) continue;
      if (expected !== actual)
        differences.push(`etcdctl ${args.join(' ')}\n--- real\n${expected}\n--- ours\n${actual}`);
    }
  }
  return differences;
}
