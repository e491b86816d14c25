import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { removeClusterFiles } from '../../host/removal.ts';
import { sandboxPathsOf } from '../../host/sandbox-process.ts';
import { installScripts } from './node-programs.ts';

test('the scripts of an interrupted installation are removed with the cluster', async () => {
  const stateDirectory = temporaryDirectory('state-');
  const deployDirectory = temporaryDirectory('deploy-');
  const paths = sandboxPathsOf(stateDirectory);
  mkdirSync(path.join(deployDirectory, 'node'));
  writeFileSync(path.join(deployDirectory, 'node/kubelet.sh'), 'exec kubelet');
  // A directory in its place makes the write of the script fail.
  mkdirSync(path.join(paths.scripts, 'kubelet.sh'), { recursive: true });
  await expect(installScripts(paths, deployDirectory)).rejects.toThrow();
  await removeClusterFiles(stateDirectory, 'everything');
  expect(readdirSync(stateDirectory)).toEqual([]);
});
