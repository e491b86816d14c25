// A cached build equals an uncached one, as a pod on a worker sees them. SEED and EDITS select the edits.
import { checkResult, mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { Developer } from './developer.ts';
import { describeImageScript, EditedProject } from './edited-project.ts';

jest.setTimeout(1_800_000);

const seed = Number(process.env['SEED'] ?? 1);
const editCount = Number(process.env['EDITS'] ?? 20);
const developer = new Developer('user subordinate-ids');

async function build(directory: string, tag: string, flags: readonly string[]): Promise<void> {
  const command = ['env', `--chdir=${directory}`, 'coxswain', 'image', 'build', '-t', tag, ...flags, '.'];
  checkResult(command, await developer.run(command));
}

beforeAll(() => developer.createCluster(['--quick', '--workers=1'], false));
afterAll(() => developer.remove());

test('a build of broken sources fails every time, until they are repaired', async () => {
  const project = new EditedProject(developer.project({}), seed);
  const rebuild = (): Promise<void> => build(project.directory, 'repaired', project.flags);
  await rebuild();
  project.setBroken(true);
  await expect(rebuild()).rejects.toThrow(/did not complete successfully/);
  await expect(rebuild()).rejects.toThrow(/did not complete successfully/);
  project.setBroken(false);
  await rebuild();
  expect(await developer.podOutput('repaired', 'cat staged/a')).toBe('one');
});

test(`after each of ${editCount} edits with the seed ${seed}, a pod sees what an uncached build has`, async () => {
  const project = new EditedProject(developer.project({}), seed);
  const states = [];
  await build(project.directory, 'cached', project.flags);
  for (let number = 1; number <= editCount; number++) {
    const edit = `${number}: ${project.edit()}`;
    await build(project.directory, 'cached', project.flags);
    // Even with --no-cache, BuildKit reuses its copy of a directory that it knows.
    const copy = developer.project({});
    await mustRun('cp', ['-a', project.directory, copy]);
    states.push({ edit, copy, flags: project.flags, seen: await developer.podOutput('cached', describeImageScript) });
  }
  expect(new Set(states.map(({ seen }) => seen)).size).toBeGreaterThan(editCount / 3);

  // These come last, because they replace what the cache has.
  for (const { edit, copy, flags, seen } of states) {
    await build(copy, 'uncached', [...flags, '--no-cache']);
    expect({ edit, seen }).toEqual({ edit, seen: await developer.podOutput('uncached', describeImageScript) });
  }
});
