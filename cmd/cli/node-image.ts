/** `coxswain node-image`. */
import { writeFile } from 'node:fs/promises';
import { replaceFile } from '../../pkg/base/files/replace-file.ts';
import { cacheFiles, cacheOf, defaultStateDirectory } from '../../pkg/cluster/model/state/layout.ts';
import { buildNodeImage } from '../../pkg/cluster/drivers/docker/image-recipe.ts';
import { withImageCache } from '../../pkg/cluster/operations/image-cache.ts';
import { ignoreStateInGit } from '../../pkg/cluster/host/git-ignore.ts';
import type { CommandLine } from './command-line.ts';
import type { Session } from './session.ts';
import { specOfFlags } from './spec-of-flags.ts';

export function writeNodeImage(line: CommandLine, session: Session): Promise<void> {
  const stateDirectory = line.text('state-dir') ?? defaultStateDirectory;
  const { caFiles } = specOfFlags(line, process.cwd());
  return withImageCache({ ...session.host(), stateDirectory, caFiles }, async (target) => {
    ignoreStateInGit(target.stateDirectory);
    const file = cacheFiles.nodeImage.pathIn(cacheOf(target.stateDirectory));
    await buildNodeImage(target, (archive) =>
      replaceFile(file, (handle) => writeFile(handle, archive), { mode: 0o644 }),
    );
    session.print(`for "docker load": ${file}`);
  });
}
