// node test/upstream/streams/record.ts
//
// Creates the upstream cluster of the startup benchmark, and records its answers. This needs root and `make build`.
import { isDeepStrictEqual } from 'node:util';
import { UpstreamCluster } from '../../bench/startup/upstream/upstream-cluster.ts';
import { groups, prepareCluster, runCases, writeRecording } from './answers.ts';
import type { Case, Cluster } from './cases/case.ts';

/** Records a group only if each case gets the same answer twice. */
async function record(group: string, cases: readonly Case[], cluster: Cluster): Promise<void> {
  const first = await runCases(cases, cluster);
  const second = await runCases(cases, cluster);
  const unusable = [...first].filter(
    ([name, answer]) => 'failure' in answer || !isDeepStrictEqual(answer, second.get(name)),
  );
  for (const [name, answer] of unusable) {
    process.stderr.write(`${name}\n  ${JSON.stringify(answer)}\n  ${JSON.stringify(second.get(name))}\n`);
    process.exitCode = 1;
  }
  if (unusable.length === 0) writeRecording(group, first);
  process.stdout.write(`${group}: ${first.size} requests, ${unusable.length} without a repeatable answer\n`);
}

async function main(): Promise<void> {
  process.stdout.write("Creating a cluster of upstream's programs\n");
  const upstream = await UpstreamCluster.prepare(0);
  try {
    await upstream.create();
    const cluster = await prepareCluster(upstream.kubeconfig);
    for (const [group, cases] of Object.entries(groups)) await record(group, cases, cluster);
  } finally {
    await upstream.close();
  }
}

void main();
