import { availableParallelism } from 'node:os';
import { type OptionTable, OptionError, type Options } from '../../pkg/base/options.ts';
import { parseKubernetesVersion, supportedVersionsText } from '../../pkg/base/parse-kubernetes-version.ts';
import { allFaults, type CheckOptions, defaultFaults } from '../../pkg/tools/check-operator/check-options.ts';
import { coxswainVersion } from '../../pkg/base/coxswain-version.ts';

export const checkOperatorOptions: OptionTable = {
  name: 'coxswain check-operator',
  version: coxswainVersion,
  usage: '--steps DIRECTORY [options] -- COMMAND [ARG...]',
  argumentsMax: Infinity,
  description:
    'Run an operator against in-memory clusters, first without faults and then with one fault per run, and report its bugs. COMMAND gets $KUBECONFIG; {kubeconfig}, {port}, {webhook-port} and {cert-dir} in its arguments are replaced for each run. Exits with 0 for no findings, 1 for findings, and 2 if the check could not run.',
  rows: [
    { name: 'install', type: 'list', description: 'Apply this file, directory or kustomization first. Repeatable.' },
    {
      name: 'skip-install',
      type: 'list',
      description: 'Leave KIND[/NAME] out of the installation. Repeatable.',
    },
    {
      name: 'steps',
      type: 'string',
      description: 'Apply the manifests in this directory in order. A file named NAME.delete.yaml deletes its objects.',
    },
    {
      name: 'service-account',
      type: 'string',
      description: 'Run the operator as NAMESPACE/NAME instead of as an admin.',
    },
    {
      name: 'upgrade-from',
      type: 'string',
      description: 'Check the upgrade from the release that this shell command runs, instead of injecting faults.',
    },
    {
      name: 'install-old',
      type: 'list',
      description:
        'Install the old release from this file, directory or kustomization. Defaults to --install. Repeatable.',
    },
    {
      name: 'wait-for',
      type: 'list',
      description:
        'Require [STEP:]CONDITION of the custom resources after each step, as in "kubectl wait --for". Repeatable.',
    },
    { name: 'ignore', type: 'list', description: 'Leave KIND[/NAME][:PATH] out of all comparisons. Repeatable.' },
    {
      name: 'faults',
      type: 'list',
      description: `Inject these faults. Defaults to ${defaultFaults.join(',')}. Also accepts skip, all and none.`,
    },
    {
      name: 'only',
      type: 'list',
      description:
        'Run only the plan with this name, or the plans whose names contain this text, among those of --faults. Repeatable.',
    },
    {
      name: 'settle-time',
      type: 'duration',
      default: '5s',
      description: 'Consider a step finished when no object has changed for this long.',
    },
    {
      name: 'confirm-time',
      type: 'duration',
      description:
        'Wait this long in the rerun that confirms a finding. Defaults to 65s with the default --settle-time.',
    },
    {
      name: 'jobs',
      type: 'int',
      short: 'j',
      description: 'Run this many plans at once. Defaults to twice the number of CPUs, up to 8.',
    },
    {
      name: 'output',
      type: 'string',
      short: 'o',
      default: 'text',
      description: 'Print the report as text, json or junit.',
    },
    {
      name: 'recordings',
      type: 'string',
      default: 'recordings',
      description: 'Save the recording and the log of each finding in this directory.',
    },
    {
      name: 'exec-rules',
      type: 'string',
      description: 'Read the results of exec in pods from this file. By default, every command succeeds.',
    },
    {
      name: 'kubernetes-version',
      type: 'string',
      description: `Run this Kubernetes version: ${supportedVersionsText}.`,
    },
    { name: 'nodes', type: 'int', default: '3', description: 'Give each cluster this many fake nodes.' },
    {
      name: 'webhook-port',
      type: 'int',
      default: '9443',
      description: "Call the operator's webhooks on this port of 127.0.0.1.",
    },
  ],
};

function faultsOf(options: Options): CheckOptions['faults'] {
  if (!options.has('faults')) return undefined;
  return options.list('faults').flatMap((name) => {
    if (name === 'none' || name === 'all') return name === 'all' ? allFaults : [];
    const fault = allFaults.find((one) => one === name);
    if (fault === undefined)
      throw new OptionError(`--faults: "${name}" must be one of ${allFaults.join(', ')}, all, none`);
    return [fault];
  });
}

function upgradeFromOf(options: Options): CheckOptions['upgradeFrom'] {
  if (!options.has('upgrade-from')) {
    if (options.has('install-old')) throw new OptionError('--install-old needs --upgrade-from');
    return undefined;
  }
  const command = options.string('upgrade-from').trim();
  if (command === '') throw new OptionError("--upgrade-from must be the old release's command");
  if (faultsOf(options)?.length)
    throw new OptionError('--upgrade-from injects no faults; check --faults with a separate command');
  return {
    command: ['sh', '-c', command],
    install: options.list(options.has('install-old') ? 'install-old' : 'install'),
  };
}

function skipInstallOf(options: Options): readonly string[] {
  const rules = options.list('skip-install');
  const invalid = rules.find((rule) => !/^[\w*]+(?:\/.+)?$/.test(rule));
  if (invalid !== undefined) throw new OptionError(`--skip-install: "${invalid}" must be KIND[/NAME]`);
  return rules;
}

function atLeast(name: string, value: number, minimum: number): number {
  if (value < minimum) throw new OptionError(`--${name} must be ${minimum === 0 ? 'zero or more' : 'positive'}`);
  return value;
}

export function checkOptionsOf(options: Options): CheckOptions {
  if (options.args.length === 0) throw new OptionError('missing the operator\'s command; add it after "--"');
  const settleMs = atLeast('settle-time', options.durationMs('settle-time'), 1);
  // 65 s covers frameworks such as kopf, which retry after a minute.
  const confirmMs = Math.min(13 * settleMs, Math.max(65_000, 2 * settleMs));
  return {
    command: options.args,
    install: options.list('install'),
    skipInstall: skipInstallOf(options),
    upgradeFrom: upgradeFromOf(options),
    steps: options.required('steps'),
    serviceAccount: options.optional('service-account'),
    waitFor: options.list('wait-for'),
    ignore: options.list('ignore'),
    faults: faultsOf(options),
    only: options.list('only'),
    execRules: options.optional('exec-rules'),
    nodes: atLeast('nodes', options.int('nodes'), 0),
    kubernetesVersion: parseKubernetesVersion('--kubernetes-version', options.optional('kubernetes-version')),
    webhookPort: atLeast('webhook-port', options.int('webhook-port'), 1),
    jobs: options.has('jobs') ? atLeast('jobs', options.int('jobs'), 1) : Math.min(8, 2 * availableParallelism()),
    settleMs,
    confirmMs: options.has('confirm-time') ? atLeast('confirm-time', options.durationMs('confirm-time'), 1) : confirmMs,
    recordings: options.required('recordings'),
  };
}

/** Returns the same command line for one plan, or without faults, and with text output. */
export function replayArguments(argv: readonly string[], command: readonly string[], plan?: string): readonly string[] {
  const flags = argv.slice(0, argv.includes('--') ? argv.indexOf('--') : argv.length - command.length);
  const replaced = /^(?:--only|--faults|--output|-o)$/;
  const kept = flags.filter(
    (arg, index) => !replaced.test(arg.replace(/=.*|(?<=^-o).*/, '')) && !replaced.test(flags[index - 1] ?? ''),
  );
  return [
    'coxswain',
    'check-operator',
    ...kept,
    ...(plan === undefined ? ['--faults', 'none'] : ['--only', plan]),
    '--',
    ...command,
  ];
}
