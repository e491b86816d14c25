import { OptionError } from '../../base/option-error.ts';
import type { BuildImageOptions } from '../model/contracts/workload-cluster.ts';
import { readBuildRequest, type BuildFlags } from './build-options.ts';
import type { BuildRequest } from './build-request.ts';

/** Turns the options of `buildImage()` into a request. Throws OptionError for an invalid option or a missing file. */
export async function readLibraryBuild(options: BuildImageOptions, stateDirectory: string): Promise<BuildRequest> {
  const { tag, context = '.', file, buildArgs = {}, target, ...others } = options;
  if (typeof tag !== 'string') {
    throw new OptionError("specify the name that pods will use, for example buildImage({ tag: 'app:test' })");
  }
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) {
    throw new OptionError(`buildImage() has no option "${unknown}"; use tag, context, file, buildArgs or target`);
  }
  const flags: BuildFlags = {
    context,
    file,
    target,
    tags: [tag],
    buildArgs: Object.entries(buildArgs).map(([name, value]) => `${name}=${value}`),
    labels: [],
    secrets: [],
    buildContexts: [],
    addHosts: [],
    platforms: [],
    network: undefined,
    noCache: false,
    pull: false,
  };
  const readInput = (): Promise<string> => Promise.reject(new OptionError('file: must be the path of a Dockerfile'));
  return readBuildRequest(flags, { env: process.env, workingDirectory: process.cwd(), stateDirectory, readInput });
}
