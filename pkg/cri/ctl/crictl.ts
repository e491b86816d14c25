import { OptionError, parseOptions, type Options } from '../../base/options.ts';
import { isCriError } from '../client/cri-error.ts';
import {
  pullImage,
  removeContainers,
  removeImages,
  removePods,
  startContainers,
  stopContainers,
  stopPods,
} from './changes.ts';
import { splitCommandLine, type VerbFlags } from './command-line.ts';
import { inspectContainers, inspectImages, inspectPods, showStatus, showVersion } from './inspect.ts';
import { listContainers, listImages, listPods, listStats } from './lists.ts';
import { globalRows, optionRows } from './options.ts';
import { Runtime } from './runtime.ts';
import { attach, execute, showLogs } from './streams.ts';

const version = '1.36.0';

interface Verb extends VerbFlags {
  readonly prose: string;
  readonly usage?: string;
  readonly run: (options: Options, runtime: Runtime) => Promise<void>;
}

const verbs: Readonly<Record<string, Verb>> = {
  ps: { prose: 'lists containers', rows: optionRows.ps, run: listContainers },
  pods: { prose: 'lists pods', rows: optionRows.pods, run: listPods },
  images: { prose: 'lists images', usage: '[IMAGE]', rows: optionRows.images, run: listImages },
  logs: { prose: 'shows what a container wrote', usage: 'CONTAINER', rows: optionRows.logs, run: showLogs },
  exec: {
    prose: 'runs a command in a container',
    usage: '[flags] CONTAINER COMMAND [ARGUMENT...]',
    rows: optionRows.exec,
    takesCommand: true,
    run: execute,
  },
  attach: { prose: "joins a container's main process", usage: 'CONTAINER', rows: optionRows.attach, run: attach },
  inspect: {
    prose: 'shows containers in detail',
    usage: 'CONTAINER...',
    rows: optionRows.inspect,
    run: inspectContainers,
  },
  inspectp: { prose: 'shows pods in detail', usage: 'POD...', rows: optionRows.inspect, run: inspectPods },
  inspecti: { prose: 'shows images in detail', usage: 'IMAGE...', rows: optionRows.inspect, run: inspectImages },
  stats: { prose: 'shows what containers use', rows: optionRows.stats, run: listStats },
  pull: { prose: 'fetches an image', usage: 'IMAGE', rows: optionRows.pull, run: pullImage },
  rmi: { prose: 'removes images', usage: 'IMAGE...', rows: optionRows.rmi, run: removeImages },
  start: { prose: 'starts containers that were created', usage: 'CONTAINER...', rows: [], run: startContainers },
  stop: {
    prose: 'stops containers; the kubelet starts them again',
    usage: 'CONTAINER...',
    rows: optionRows.stop,
    run: stopContainers,
  },
  rm: { prose: 'removes containers', usage: 'CONTAINER...', rows: optionRows.remove, run: removeContainers },
  stopp: { prose: 'stops pods', usage: 'POD...', rows: [], run: stopPods },
  rmp: { prose: 'removes pods', usage: 'POD...', rows: optionRows.remove, run: removePods },
  info: { prose: 'shows the state of the runtime', rows: optionRows.inspect, run: showStatus },
  version: { prose: 'shows the version of the runtime', rows: [], run: showVersion },
};

const otherNames: Readonly<Record<string, string>> = { image: 'images', img: 'images', i: 'info', e: 'exec' };

/** Commands of upstream's that make pods beside the kubelet, which removes them at once. */
const rejected: Readonly<Record<string, string>> = {
  run: 'the kubelet removes pods that it does not know; use kubectl run, or a manifest in /etc/kubernetes/manifests',
  runp: 'the kubelet removes pods that it does not know; use kubectl run, or a manifest in /etc/kubernetes/manifests',
  create: 'the kubelet removes containers that it does not know; use kubectl run',
  update: 'the kubelet sets the limits; use kubectl patch pod NAME --subresource resize',
  'port-forward': 'use kubectl port-forward',
  checkpoint: 'use the kubelet: POST /checkpoint/NAMESPACE/POD/CONTAINER',
  events: 'use kubectl events',
  config: 'write runtime-endpoint into /etc/crictl.yaml',
  completion: 'there is none',
  statsp: 'use crictl stats --pod POD',
  metricsp: 'use crictl stats --pod POD',
  imagefsinfo: 'use df, or crictl images for the sizes',
  'runtime-config': 'use crictl info',
  'update-runtime-config': "edit containerd's configuration",
};

function usage(): string {
  const lines = Object.entries(verbs).map(([name, { prose }]) => `  ${name.padEnd(12)}${prose}`);
  return `usage: crictl [--runtime-endpoint SOCKET] COMMAND [flags]\n\nAsks the container runtime of this machine, without the kubelet.\n\n${lines.join('\n')}\n\ncrictl COMMAND --help lists its flags; an id may be shortened.\n`;
}

export async function runCrictl(argv: readonly string[]): Promise<void> {
  const line = splitCommandLine(argv, globalRows, (name) => verbs[otherNames[name] ?? name]);
  const name = otherNames[line.name] ?? line.name;
  const verb = Object.hasOwn(verbs, name) ? verbs[name] : undefined;
  if (verb === undefined) {
    if (line.global.includes('--version')) process.stdout.write(`crictl version v${version}\n`);
    else if (name === '' || name === 'help' || name === 'h') process.stdout.write(usage());
    else if (Object.hasOwn(rejected, name)) throw new OptionError(`${name} is not supported: ${rejected[name]}`);
    else throw new OptionError(`unknown command "${name}"; "crictl --help" lists them`);
    return;
  }
  const about = { name: 'crictl', version, prose: 'Asks the container runtime of this machine.' };
  const global = parseOptions({ ...about, rows: globalRows }, line.global);
  const options = parseOptions(
    { name: `crictl ${name}`, version, prose: `${verb.prose}.`, rows: verb.rows, usage: verb.usage ?? '[flags]' },
    line.rest,
  );
  const runtime = new Runtime(global);
  try {
    await verb.run(options, runtime);
  } catch (err) {
    if (err instanceof OptionError) throw err;
    throw isCriError(err, 'unavailable')
      ? new Error(`no container runtime answers at ${runtime.endpoint}; "systemctl status containerd" has the reason`, {
          cause: err,
        })
      : err;
  } finally {
    runtime.close();
  }
}
