// The action's post step. It also runs if the main step has failed halfway.
import { existsSync } from 'node:fs';
import path from 'node:path';
import { saveDirectory } from './cache.mjs';
import { optionally, run, runStep, switchInput } from './runner.mjs';

const {
  STATE_bin: bin = '',
  STATE_cluster: cluster,
  STATE_registry: registry,
  STATE_nodesKey: nodesKey,
  STATE_nodesDirectory: nodesDirectory = '',
} = process.env;

await runStep(async () => {
  const commands = {
    'remove the registry': registry && ['docker', 'rm', '--force', registry],
    'delete the cluster': cluster && [path.join(bin, 'kind'), 'delete', 'cluster', `--name=${cluster}`],
  };
  let hasFailed = false;
  for (const [goal, command] of Object.entries(commands))
    if (command && (await optionally(goal, () => run(command))) === undefined) hasFailed = true;
  // The owners of the unpacked images depend on the user's subordinate IDs, so each job unpacks them again.
  if (nodesKey && existsSync(nodesDirectory))
    await saveDirectory(nodesKey, nodesDirectory, { excluded: ['containerd', 'state'] });
  if (hasFailed && !switchInput('ignore_failed_clean')) throw new Error('the cleanup has failed');
});
