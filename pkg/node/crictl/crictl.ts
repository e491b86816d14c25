import { installedVersion } from '../../base/installed-version.ts';
import { OptionError, parseOptions, type Options } from '../../base/options.ts';
import { isCriError } from '../../cri/client/cri-error.ts';
import {
  pullImage,
  removeContainers,
  removeImages,
  removePods,
  startContainers,
  stopContainers,
  stopPods,
} from './changes.ts';
import { splitCrictlArguments, type VerbFlags } from './command-line.ts';
import { inspectContainers, inspectImages, inspectPods, showStatus, showVersion } from './inspect.ts';
import { listContainers, listImages, listPods, listStats } from './lists.ts';
import { globalRows, optionRows } from './options.ts';
import { RuntimeConnection } from './runtime.ts';
import { attach, execute, showLogs } from './streams.ts';

const version = `${installedVersion()}.0`;

interface Verb extends VerbFlags {
  readonly description: string;
  readonly usage?: string;
  readonly run: (options: Options, runtime: RuntimeConnection) => Promise<void>;
}

export const crictlVerbs: Readonly<Record<string, Verb>> = {
  ps: { description: 'List containers', rows: optionRows.ps, run: listContainers },
  pods: { description: 'List pods', rows: optionRows.pods, run: listPods },
  images: { description: 'List images', usage: '[IMAGE]', rows: optionRows.images, run: listImages },
  logs: { description: 'Print the logs of a container', usage: 'CONTAINER', rows: optionRows.logs, run: showLogs },
  exec: {
    description: 'Run a command in a container',
    usage: '[flags] CONTAINER COMMAND [ARGUMENT...]',
    rows: optionRows.exec,
    takesCommand: true,
    run: execute,
  },
  attach: {
    description: "Attach to a container's main process",
    usage: 'CONTAINER',
    rows: optionRows.attach,
    run: attach,
  },
  inspect: {
    description: 'Show the status of containers',
    usage: 'CONTAINER...',
    rows: optionRows.inspect,
    run: inspectContainers,
  },
  inspectp: { description: 'Show the status of pods', usage: 'POD...', rows: optionRows.inspect, run: inspectPods },
  inspecti: {
    description: 'Show the status of images',
    usage: 'IMAGE...',
    rows: optionRows.inspect,
    run: inspectImages,
  },
  stats: { description: 'Show container resource usage', rows: optionRows.stats, run: listStats },
  pull: { description: 'Pull an image', usage: 'IMAGE', rows: optionRows.pull, run: pullImage },
  rmi: { description: 'Remove images', usage: 'IMAGE...', rows: optionRows.rmi, run: removeImages },
  start: { description: 'Start created containers', usage: 'CONTAINER...', rows: [], run: startContainers },
  stop: {
    description: 'Stop containers (the kubelet restarts them)',
    usage: 'CONTAINER...',
    rows: optionRows.stop,
    run: stopContainers,
  },
  rm: { description: 'Remove containers', usage: 'CONTAINER...', rows: optionRows.remove, run: removeContainers },
  stopp: { description: 'Stop pods', usage: 'POD...', rows: [], run: stopPods },
  rmp: { description: 'Remove pods', usage: 'POD...', rows: optionRows.remove, run: removePods },
  info: { description: 'Show the status of the runtime', rows: optionRows.inspect, run: showStatus },
  version: { description: 'Show the version of the runtime', rows: [], run: showVersion },
};

export const crictlAliases: Readonly<Record<string, string>> = { image: 'images', img: 'images', i: 'info', e: 'exec' };

/** Unsupported upstream commands. Some create pods outside the kubelet, which would remove them immediately. */
const rejected: Readonly<Record<string, string>> = {
  run: 'the kubelet removes unknown pods; use kubectl run, or a manifest in /etc/kubernetes/manifests',
  runp: 'the kubelet removes unknown pods; use kubectl run, or a manifest in /etc/kubernetes/manifests',
  create: 'the kubelet removes unknown containers; use kubectl run',
  update: 'the kubelet sets the limits; use kubectl patch pod NAME --subresource resize',
  'port-forward': 'use kubectl port-forward',
  checkpoint: 'use the kubelet: POST /checkpoint/NAMESPACE/POD/CONTAINER',
  events: 'use kubectl events',
  config: 'write runtime-endpoint into /etc/crictl.yaml',
  completion: 'shell completion is not available',
  statsp: 'use crictl stats --pod POD',
  metricsp: 'use crictl stats --pod POD',
  imagefsinfo: 'use df, or crictl images for the sizes',
  'runtime-config': 'use crictl info',
  'update-runtime-config': "edit containerd's configuration",
};

function usage(): string {
  const lines = Object.entries(crictlVerbs).map(([name, { description }]) => `  ${name.padEnd(12)}${description}`);
  return `usage: crictl [--runtime-endpoint SOCKET] COMMAND [flags]\n\nInspect and debug the container runtime of this node directly.\n\n${lines.join('\n')}\n\nRun "crictl COMMAND --help" to list a command's flags. IDs may be abbreviated.\n`;
}

export async function runCrictl(argv: readonly string[]): Promise<void> {
  const line = splitCrictlArguments(argv, globalRows, (name) => crictlVerbs[crictlAliases[name] ?? name]);
  const name = crictlAliases[line.name] ?? line.name;
  const verb = Object.hasOwn(crictlVerbs, name) ? crictlVerbs[name] : undefined;
  if (verb === undefined) {
    if (line.global.includes('--version')) process.stdout.write(`crictl version v${version}\n`);
    else if (name === '' || name === 'help' || name === 'h') process.stdout.write(usage());
    else if (Object.hasOwn(rejected, name)) throw new OptionError(`${name} is not supported: ${rejected[name]}`);
    else throw new OptionError(`unknown command "${name}"; "crictl --help" lists them`);
    return;
  }
  const about = { name: 'crictl', version, description: 'Inspect and debug the container runtime of this node.' };
  const global = parseOptions({ ...about, rows: globalRows }, line.global);
  const options = parseOptions(
    {
      name: `crictl ${name}`,
      version,
      description: `${verb.description}.`,
      rows: verb.rows,
      usage: verb.usage ?? '[flags]',
      argumentsMax: verb.usage === undefined ? 0 : Infinity,
    },
    line.rest,
  );
  const runtime = new RuntimeConnection(global);
  try {
    await verb.run(options, runtime);
  } catch (err) {
    if (err instanceof OptionError) throw err;
    throw isCriError(err, 'unavailable')
      ? new Error(
          `cannot connect to the container runtime at ${runtime.endpoint}; check "systemctl status containerd"`,
          {
            cause: err,
          },
        )
      : err;
  } finally {
    runtime.close();
  }
}
