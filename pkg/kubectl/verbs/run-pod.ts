import { checkRelaxedEnvName } from '../../api/names.ts';
import { createGenerated } from '../changes/create-generated.ts';
import { dryRunOf } from '../changes/dry-run.ts';
import { overridden, overrideFlags } from '../changes/overrides.ts';
import { resultPrinter } from '../changes/result-printer.ts';
import type { Call, Command } from '../command.ts';
import { Failure, rejectIf, throwAll, unsupported, usageFailure } from '../failure.ts';
import { deleteFlags, fileFlags, printFlags, recordFlags, writeFlags } from '../flags/flag-sets.ts';
import { duration, list, many, on, text } from '../flags/flag.ts';
import { errorsOfEach } from '../objects/read-objects.ts';
import type { KubeObject } from '../server/object.ts';
import { followPod } from '../streams/follow-pod.ts';
import { deleteObjects, propagationOf } from './delete/delete.ts';

const restartPolicies = ['Always', 'OnFailure', 'Never'];
const pullPolicies = ['Always', 'IfNotPresent', 'Never', ''];
const imageName =
  /^[a-z0-9]+([._-]+[a-z0-9]+)*(:\d+)?(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*(:[\w][\w.-]{0,127})?(@[a-z0-9+._-]+:[0-9a-f]{32,})?$/i;

function isAttached({ flags }: Call): boolean {
  return flags.on('attach', flags.on('stdin') || flags.on('tty'));
}

function check(call: Call): string {
  const { flags, command } = call;
  const [name] = flags.args;
  const [image, policy, pull] = [
    flags.text('image', ''),
    flags.text('restart', ''),
    flags.text('image-pull-policy', ''),
  ];
  if (name === undefined) throw usageFailure(command, 'NAME is required for run');
  if (image === '') throw new Failure('error: --image is required');
  if (!imageName.test(image))
    throw new Failure(`error: Invalid image name ${JSON.stringify(image)}: invalid reference format`);
  if (flags.on('tty') && !flags.on('stdin'))
    throw usageFailure(command, '-i/--stdin is required for containers with -t/--tty=true');
  if (flags.on('expose') && !flags.isSet('port'))
    throw usageFailure(command, '--port must be set when exposing a service');
  if (policy !== '' && !restartPolicies.includes(policy))
    throw usageFailure(command, `invalid restart policy: ${policy}`);
  if (!isAttached(call) && flags.on('rm'))
    throw usageFailure(command, '--rm should only be used for attached containers');
  if (isAttached(call) && dryRunOf(call) !== 'none')
    throw usageFailure(
      command,
      "--dry-run=[server|client] can't be used with attached containers options (--attach, --stdin, or --tty)",
    );
  if (!pullPolicies.includes(pull)) throw usageFailure(command, `invalid image pull policy: ${pull}`);
  return name;
}

function pairs(texts: readonly string[], what: string): Readonly<Record<string, string>> {
  return Object.fromEntries(
    texts.map((pair) => {
      const [key = '', ...value] = pair.split('=');
      if (key === '' || value.length === 0) throw new Failure(`error: unexpected ${what}: ${pair}`);
      return [key, value.join('=')];
    }),
  );
}

function portOf({ flags }: Call): number {
  const port = flags.text('port', '');
  rejectIf([!/^[-+]?\d+$/.test(port), `strconv.Atoi: parsing ${JSON.stringify(port)}: invalid syntax`]);
  return Number(port);
}

function podOf(call: Call, name: string): KubeObject {
  const { flags } = call;
  const words = [...flags.args.slice(1), ...(flags.rest ?? [])];
  const [labels, annotations] = [flags.all('labels'), flags.all('annotations')];
  const env = flags.all('env').map((pair) => {
    const at = pair.indexOf('=');
    rejectIf([at < 1 || checkRelaxedEnvName(pair.slice(0, at)).length > 0, `invalid env: ${pair}`]);
    return { name: pair.slice(0, at), value: pair.slice(at + 1) };
  });
  const stdin = flags.on('stdin');
  const container = {
    name,
    image: flags.text('image'),
    ...(words.length > 0 && { [flags.on('command') ? 'command' : 'args']: words }),
    ...(flags.isSet('port') && { ports: [{ containerPort: portOf(call) }] }),
    ...(env.length > 0 && { env }),
    resources: {},
    ...(flags.has('image-pull-policy') && { imagePullPolicy: flags.text('image-pull-policy') }),
    ...(flags.on('privileged') && { securityContext: { privileged: true } }),
    ...(stdin && { stdin: true, ...(!flags.on('leave-stdin-open') && { stdinOnce: true }) }),
    ...(flags.on('tty') && { tty: true }),
  };
  return {
    kind: 'Pod',
    apiVersion: 'v1',
    metadata: {
      name,
      labels: labels.length === 0 ? { run: name } : pairs(labels, 'label spec'),
      ...(annotations.length > 0 && { annotations: pairs(annotations, 'annotation') }),
    },
    spec: {
      containers: [container],
      restartPolicy: flags.text('restart', '') || (stdin ? 'OnFailure' : 'Always'),
      dnsPolicy: 'ClusterFirst',
    },
    status: {},
  };
}

function serviceOf(call: Call, name: string): KubeObject {
  const { flags } = call;
  const port = portOf(call);
  const labels = flags.all('labels');
  const selector = labels.length === 0 ? { run: name } : pairs(labels, 'label spec');
  return {
    kind: 'Service',
    apiVersion: 'v1',
    metadata: { name, ...(labels.length > 0 && { labels: selector }) },
    spec: { ports: [{ protocol: 'TCP', port, targetPort: port }], selector },
    status: { loadBalancer: {} },
  };
}

/** Implements --rm. */
async function deleteCreated(call: Call, name: string): Promise<void> {
  const { flags, server, namespace } = call;
  const plurals = flags.on('expose') ? ['pods', 'services'] : ['pods'];
  const locations = await Promise.all(
    plurals.map(async (plural) => ({ kind: await server.kind(plural), namespace, name })),
  );
  const plan = { propagationPolicy: propagationOf(call), graceSeconds: undefined, ignoresMissing: true, waits: true };
  await deleteObjects(call, plan, async (use) => throwAll(await errorsOfEach(locations, use)));
}

async function run(call: Call): Promise<number | undefined> {
  const { flags, terminal } = call;
  const print = await resultPrinter(call, { typed: true });
  const name = check(call);
  // Upstream accepts these and does not use them.
  if (flags.hasFiles) throw unsupported('-f or -k with run', 'use create or apply');
  const pod = await createGenerated(call, 'pods', overridden(podOf(call, name), call), 'kubectl-run');
  if (flags.on('expose')) {
    print(await createGenerated(call, 'services', serviceOf(call, name), 'kubectl-run'), 'created');
    // Upstream prints the document separator twice here.
    if (flags.text('output') === 'yaml') terminal.out('---\n');
  }
  if (!isAttached(call)) {
    print(pod, 'created');
    return undefined;
  }
  try {
    return await followPod(call, name);
  } finally {
    if (flags.on('rm')) await deleteCreated(call, name);
  }
}

export const runPod: Command = {
  summary: 'Run a particular image on the cluster',
  usage:
    'NAME --image=image [--env="key=value"] [--port=port] [--dry-run=server|client] [--overrides=inline-json] [--command] -- [COMMAND] [args...]',
  writes: true,
  required: ['image'],
  takesCommand: true,
  flags: {
    ...fileFlags,
    ...printFlags,
    ...writeFlags,
    ...recordFlags,
    ...deleteFlags,
    ...overrideFlags,
    annotations: many(),
    attach: on(),
    command: on(),
    env: many(),
    expose: on(),
    image: text(),
    'image-pull-policy': text(),
    labels: list('l'),
    'leave-stdin-open': on(),
    'pod-running-timeout': duration(),
    port: text(),
    privileged: on(),
    quiet: on('q'),
    restart: text(),
    rm: on(),
    'save-config': on(),
    stdin: on('i'),
    tty: on('t'),
  },
  run,
};
