import type { Pod } from '../../generated/types/core-v1.ts';
import type { Call, Command } from '../command.ts';
import { rejectIf, Failure, StatusError, usageFailure } from '../failure.ts';
import { duration, int, on, text } from '../flags/flag.ts';
import { chooseContainer, containerNames } from '../objects/containers.ts';
import { podOwner, podsForObject } from '../objects/pods-for-object.ts';
import type { Query } from '../server/server.ts';
import { copyLog, type LoggedContainer } from '../streams/copy-log.ts';
import { itemsOf } from '../server/object.ts';
import { readTime } from '../../api/decode/scalars.ts';

const usage =
  "expected 'logs [-f] [-p] (POD | TYPE/NAME) [-c CONTAINER]'.\nPOD or TYPE/NAME is a required argument for the logs command";
const followedMax = 5;

type PodOwner = Awaited<ReturnType<typeof podOwner>>;

function rejectInvalidOptions({ flags }: Call): void {
  const container = flags.args[1] ?? flags.text('container', '');
  const sinceMs = flags.ms('since', 0);
  rejectIf(
    [flags.isSet('since-time') && sinceMs !== 0, 'at most one of `sinceTime` or `sinceSeconds` may be specified'],
    [
      flags.on('all-containers') && container !== '',
      `--all-containers=true should not be specified with container name ${container}`,
    ],
    [flags.has('container') && flags.args.length === 2, 'only one of -c or an inline [CONTAINER] arg is allowed'],
    [flags.int('limit-bytes', 0) < 0, '--limit-bytes must be greater than 0'],
    [sinceMs <= -500, '--since must be greater than 0'],
    [flags.int('tail', -1) < -1, '--tail must be greater than or equal to -1'],
  );
}

function optionsOf({ flags }: Call): Query {
  const sinceMs = flags.ms('since', 0);
  const limit = flags.int('limit-bytes', 0);
  const tail = flags.int('tail', flags.has('selector') ? 10 : -1);
  const sinceTime = flags.isSet('since-time') ? readTime(flags.text('since-time', ''), false) : undefined;
  return {
    follow: flags.on('follow') || undefined,
    previous: flags.on('previous') || undefined,
    timestamps: flags.on('timestamps') || undefined,
    sinceSeconds: sinceMs === 0 ? undefined : Math.round(sinceMs / 1000),
    sinceTime,
    insecureSkipTLSVerifyBackend: flags.on('insecure-skip-tls-verify-backend') || undefined,
    tailLines: tail === -1 ? undefined : tail,
    limitBytes: limit === 0 ? undefined : limit,
  };
}

/** Returns the pods that match --selector, or the object that the first argument names. */
async function findOwner(call: Call): Promise<Pod[] | PodOwner> {
  const { flags, server, terminal, namespace } = call;
  const labelSelector = flags.text('selector', '');
  if (labelSelector !== '') {
    const list = await server.list({ kind: await server.kind('pods'), namespace }, { labelSelector });
    const pods = itemsOf<Pod>(list);
    if (pods.length === 0) terminal.err(`No resources found in ${namespace} namespace.\n`);
    return [...pods];
  }
  return podOwner(call, flags.args[0]).catch((err: unknown) => {
    if (!(err instanceof StatusError && err.is('NotFound'))) throw err;
    throw new Failure(`error: error from server (NotFound): ${err.message} in namespace ${JSON.stringify(namespace)}`);
  });
}

async function podsOfOwner(call: Call, owner: Pod[] | PodOwner): Promise<readonly Pod[]> {
  const { flags, terminal } = call;
  if (Array.isArray(owner)) return owner;
  const pods = await podsForObject(call, owner, 'get the logs from');
  const [first] = pods;
  if (flags.on('all-pods') || first === undefined) return pods;
  if (pods.length > 1) terminal.err(`Found ${pods.length} pods, using pod/${first.metadata.name}\n`);
  return [first];
}

function sourcesOf({ flags, terminal }: Call, pod: Pod): readonly LoggedContainer[] {
  const { name = '', namespace = '' } = pod.metadata;
  const wanted = flags.text('container') ?? flags.args[1] ?? '';
  const names = flags.on('all-containers')
    ? containerNames(pod)
    : [chooseContainer(pod, wanted, flags.on('all-pods') ? undefined : terminal.err)];
  return names.map((container) => ({ namespace, pod: name, container }));
}

async function run(call: Call): Promise<undefined> {
  const { flags, terminal, command } = call;
  const { args } = flags;
  if (args.length > 2 || (args.length === 0 && !flags.has('selector'))) throw usageFailure(command, usage);
  if (args.length === 1 && flags.has('selector'))
    throw usageFailure(command, 'only a selector (-l) or a POD name is allowed');
  const options = optionsOf(call);
  const owner = await findOwner(call);
  rejectInvalidOptions(call);
  const sources = (await podsOfOwner(call, owner)).flatMap((pod) => sourcesOf(call, pod));
  const max = flags.int('max-log-requests', followedMax);
  if (flags.on('follow') && sources.length > max)
    throw new Failure(
      `error: you are attempting to follow ${sources.length} log streams, but maximum allowed concurrency is ${max}, use --max-log-requests to increase the limit`,
    );
  const isPrefixed = flags.on('prefix') || flags.on('all-pods');
  const copy = (source: LoggedContainer): Promise<void> =>
    copyLog(call, source, options, isPrefixed ? `[pod/${source.pod}/${source.container}] ` : '').catch(
      (err: unknown) => {
        if (!(flags.on('ignore-errors') && err instanceof StatusError)) throw err;
        terminal.out(`error: ${err.message}\n`);
      },
    );
  if (flags.on('follow')) await Promise.all(sources.map(copy));
  else for (const source of sources) await copy(source);
  return undefined;
}

export const logs: Command = {
  summary: 'Print the logs for a container in a pod',
  names: 'pods',
  usage: '[-f] [-p] (POD | TYPE/NAME) [-c CONTAINER]',
  flags: {
    'all-containers': on(),
    'all-pods': on(),
    container: text('c'),
    follow: on('f'),
    'ignore-errors': on(),
    'insecure-skip-tls-verify-backend': on(),
    'limit-bytes': int(),
    'max-log-requests': int(),
    'pod-running-timeout': duration(),
    prefix: on(),
    previous: on('p'),
    selector: text('l'),
    since: duration(),
    'since-time': text(),
    tail: int(),
    timestamps: on(),
  },
  run,
};
