/** `coxswain image build`, with the flags of `docker build`. */
import { accessSync, constants } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import type { Advice } from '../../pkg/base/advice.ts';
import { errorMessage } from '../../pkg/base/errors.ts';
import { OptionError } from '../../pkg/base/option-error.ts';
import { readBuildRequest, type BuildFlags } from '../../pkg/cluster/builder/build-options.ts';
import { Progress } from '../../pkg/cluster/model/contracts/progress.ts';
import { describeLoaded } from '../../pkg/cluster/images/load-images.ts';
import { LocalCluster } from '../../pkg/cluster/cluster.ts';
import type { CommandLine, CommandRow, FlagRow } from './command-line.ts';
import { selection } from './shared-flags.ts';
import { selectCluster } from './select-cluster.ts';
import type { Action } from './session.ts';

const progressModes = ['auto', 'plain', 'tty', 'quiet', 'none'] as const;

const repeated = (name: string, value: string, description: string): FlagRow => ({
  name,
  value,
  repeats: true,
  description,
});

/** Scripts pass these to Docker. They make no difference to the image that the cluster gets. */
const ignoredFlags: readonly FlagRow[] = [
  ...['load', 'rm', 'force-rm', 'compress'].map((name) => ({ name })),
  ...['builder', 'cache-from'].map((name) => ({ name, value: 'VALUE' })),
].map((flag) => ({ ...flag, hidden: true, description: 'Has no effect.' }));

const onlyIntoCluster = 'the image goes only into the cluster';

/** The description of each says why it cannot work. */
const rejectedFlags: readonly FlagRow[] = [
  { name: 'push', description: `${onlyIntoCluster}, whose pods need no registry` },
  { name: 'output', short: 'o', value: 'VALUE', description: onlyIntoCluster },
  { name: 'cache-to', value: 'VALUE', description: 'the cluster keeps the build cache itself' },
  { name: 'ssh', value: 'VALUE', description: 'pass a key with --secret instead' },
  { name: 'allow', value: 'VALUE', description: "RUN steps get neither the host's network nor more privileges" },
  { name: 'no-cache-filter', value: 'VALUE', description: 'use --no-cache, or change a --build-arg of the stage' },
  { name: 'metadata-file', value: 'VALUE', description: "--iidfile writes the image's ID" },
  ...['provenance', 'sbom'].map((name) => ({
    name,
    value: 'VALUE',
    description: 'the cluster keeps no attestations',
  })),
  { name: 'squash', description: 'copy the files into a new stage instead' },
].map((flag) => ({ ...flag, hidden: true }));

export const imageBuildCommand: CommandRow = {
  group: 'Manage images',
  summary: 'Build a Dockerfile into the cluster',
  details: 'DIRECTORY is the build context. The first build downloads BuildKit.',
  usage: 'DIRECTORY',
  argumentsMax: 1,
  completes: 'file',
  flags: [
    { ...repeated('tag', 'NAME', 'Name the image, for example app:dev.'), short: 't' },
    {
      name: 'file',
      short: 'f',
      value: 'FILE',
      completes: 'file',
      description: 'Use this Dockerfile, or "-" for the standard input. Default: DIRECTORY/Dockerfile.',
    },
    repeated('build-arg', 'NAME[=VALUE]', 'Set an ARG, by default to the environment variable of that name.'),
    { name: 'target', value: 'STAGE', description: 'Build this stage instead of the last.' },
    repeated('label', 'NAME=VALUE', 'Add a label to the image.'),
    repeated('secret', 'id=ID,src=FILE', 'Provide a secret to RUN --mount. Use env=NAME for a variable.'),
    repeated('build-context', 'NAME=SOURCE', 'Name another directory, or a docker-image://IMAGE.'),
    repeated('add-host', 'HOST=IP', 'Add a line to /etc/hosts of RUN steps.'),
    {
      name: 'platform',
      value: 'PLATFORM',
      repeats: true,
      description: "Build for this platform. Default: the nodes'.",
    },
    {
      name: 'network',
      value: 'MODE',
      completes: ['default', 'host', 'none'],
      description: 'With "none", disconnect RUN steps from the cluster\'s network.',
    },
    { name: 'no-cache', description: 'Run every step, even if the cache has its result.' },
    { name: 'pull', description: 'Check the registry for newer base images.' },
    { name: 'quiet', short: 'q', description: "Print only the image's ID, unless the build fails." },
    { name: 'progress', value: 'MODE', completes: progressModes, description: 'With "quiet", hide the steps.' },
    { name: 'iidfile', value: 'FILE', completes: 'file', description: "Write the image's ID to this file." },
    ...selection,
    ...ignoredFlags,
    ...rejectedFlags,
  ],
};

/** Throws OptionError for a flag of Docker that cannot work. */
export function buildFlagsOf(line: CommandLine): BuildFlags {
  // The last is the output that --load stands for.
  const harmlessValues = [undefined, 'false', '0', 'disabled=true', 'type=docker'];
  const rejected = rejectedFlags.find(({ name }) => !harmlessValues.includes(line.text(name)));
  if (rejected !== undefined) {
    throw new OptionError(`--${rejected.name}: not supported; ${rejected.description}`);
  }
  const all = (name: string): readonly string[] => line.all(name) ?? [];
  return {
    context: line.args[0],
    file: line.text('file'),
    tags: all('tag'),
    buildArgs: all('build-arg'),
    labels: all('label'),
    secrets: all('secret'),
    buildContexts: all('build-context'),
    addHosts: all('add-host'),
    platforms: all('platform'),
    target: line.text('target'),
    network: line.text('network'),
    noCache: line.boolean('no-cache') === true,
    pull: line.boolean('pull') === true,
  };
}

/** Fails before the build, which can take minutes. An earlier ID must not outlast a failed build. */
async function clearIdFile(file: string): Promise<void> {
  try {
    accessSync(path.dirname(file), constants.W_OK);
    await rm(file, { force: true });
  } catch (cause) {
    throw new OptionError(`--iidfile: cannot write ${file}: ${errorMessage(cause)}`, { cause });
  }
}

const heldCharactersMax = 2 ** 20;

export const buildImage: Action = async (line, session) => {
  const options = buildFlagsOf(line);
  const mode = line.choice('progress', progressModes) ?? 'auto';
  const printsId = line.boolean('quiet') === true;
  const isQuiet = printsId || mode === 'quiet' || mode === 'none';
  const { cluster, host } = selectCluster(line, session);
  const { stateDirectory } = cluster;
  const readInput = (): Promise<string> => text(process.stdin);
  const workingDirectory = process.cwd();
  const request = await readBuildRequest(options, { env: host.env, workingDirectory, stateDirectory, readInput });
  const idFile = line.text('iidfile');
  if (idFile !== undefined) {
    await clearIdFile(idFile);
  }

  // As with Docker, the steps go to the standard error. A quiet build shows them only if it fails.
  let held = '';
  const write = (text: Advice): void => {
    const output = session.format(text);
    if (isQuiet) {
      held = (held + output).slice(-heldCharactersMax);
    } else {
      process.stderr.write(output);
    }
  };
  const progress = new Progress(write, undefined, process.stderr.isTTY && !isQuiet && mode !== 'plain');
  const buildHost = { ...host, progress, print: (message: Advice): void => progress.note(message) };
  const target = new LocalCluster(stateDirectory, buildHost, { driver: cluster.spec.driver });
  const { id, loaded } = await session
    .interruptibly(() => target.service.build(request))
    .catch((err: unknown) => {
      process.stderr.write(held);
      throw err;
    });

  if (idFile !== undefined) {
    await writeFile(idFile, id);
  }
  session.write(printsId ? `${id}\n` : describeLoaded(loaded));
};
