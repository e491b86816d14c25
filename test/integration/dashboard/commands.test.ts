import path from 'node:path';
import type { ApiObject } from '../../../pkg/client/resource.ts';
import { idOf } from '../../../pkg/tools/history/change.ts';
import { ClusterState } from '../../../pkg/tools/history/cluster-state.ts';
import { watchedResources } from '../../../pkg/tools/history/watched-resources.ts';
import { modelOf } from '../../../pkg/tools/diagnosis/model/model.ts';
import { problemsOf, type Problem } from '../../../pkg/tools/diagnosis/problems.ts';
import { preparedProblems } from './prepared-problems.ts';
import { startBrokenCluster, type BrokenCluster } from './broken-cluster.ts';
import { until as poll } from '../../../pkg/base/testing/until.ts';

const deadlineMs = 90_000;

let cluster: BrokenCluster;
beforeAll(async () => (cluster = await startBrokenCluster()));
afterAll(() => cluster.stop());

async function problems(): Promise<readonly Problem[]> {
  const objects: [string, ApiObject][] = [];
  for (const resource of watchedResources)
    for (const object of (await cluster.client.list(resource)).items)
      objects.push([idOf(resource.plural, resource.group, object), object]);
  return problemsOf(modelOf(new ClusterState(objects)), { now: Date.now() });
}

/** Returns the problems once they meet a condition. */
async function until(holds: (found: readonly Problem[]) => boolean): Promise<readonly Problem[]> {
  let found: readonly Problem[] = [];
  const details = (): string => found.map(({ sentence }) => sentence.en).join('\n');
  await poll(async () => holds((found = await problems())), { timeoutMs: deadlineMs, intervalMs: 500, details });
  return found;
}

/** Splits a command as a shell does, keeping spaces inside single quotes. */
const wordsOf = (command: string): readonly string[] =>
  (command.match(/(?:'[^']*'|[^\s'])+/g) ?? []).map((word) => word.replaceAll("'", ''));

/** Completes a fix as a user would. */
function fixOf({ command, suggestion }: Problem): string | undefined {
  return (command ?? suggestion)
    ?.replace('<IMAGE>', 'nginx')
    .replace('<VALUE>', 'a')
    .replace('--from-file=<PATH>', '--from-literal=a=b')
    .replace(/ edit (secrets\S+)/, ` patch $1 --patch='{"stringData":{"password":"a"}}'`);
}

test('finds each prepared problem, and the suggested fixes resolve all that have one', async () => {
  await cluster.kubectl('create', 'deployment', 'web', '--image=nginx:1.27', '--replicas=3');
  await cluster.kubectl('rollout', 'status', 'deployment/web');
  await cluster.kubectl('set', 'image', 'deployment/web', 'nginx=nginx:1.3O');
  await cluster.kubectl('cordon', 'node-3');
  await cluster.kubectl('apply', '-f', path.resolve(__dirname, 'problems'));
  const wanted = [...preparedProblems.map(({ sentence }) => sentence.en), 'SchedulingDisabled: the node is cordoned'];
  const sentencesOf = (found: readonly Problem[]): readonly string[] => found.map(({ sentence }) => sentence.en);
  const found = await until((all) => wanted.every((sentence) => sentencesOf(all).includes(sentence)));
  expect(sentencesOf(found)).toEqual(expect.arrayContaining(wanted));

  const commands = found.flatMap((problem) => fixOf(problem) ?? []);
  expect(commands.length).toBeGreaterThanOrEqual(13);
  for (const command of commands) {
    const [program, ...words] = wordsOf(command);
    expect(program).toBe('kubectl');
    await cluster.kubectl(...words);
  }
  const left = await until((all) => all.every((problem) => fixOf(problem) === undefined));
  expect(left.flatMap((problem) => fixOf(problem) ?? [])).toEqual([]);
}, 240_000);
