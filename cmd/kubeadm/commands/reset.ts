import { apiVersion } from '../../../pkg/kubeadm/config/kinds.ts';
import { resetSettings } from '../../../pkg/kubeadm/config/load.ts';
import { phaseList, runPhases } from '../../../pkg/kubeadm/phases/phase.ts';
import { ignoredChecks } from '../../../pkg/kubeadm/preflight/run-checks.ts';
import { resetPhases, type ResetContext } from '../../../pkg/kubeadm/reset/reset-phases.ts';
import type { Invocation, KubeadmCommand } from '../command-line.ts';
import { configDocuments, given, GivenOptions } from '../../../pkg/kubeadm/commands/config-source.ts';
import type { OptionName } from '../../../pkg/kubeadm/commands/options.ts';
import { phaseOf } from '../../../pkg/kubeadm/commands/phase-arguments.ts';
import { confirm, runContext, say } from '../../../pkg/kubeadm/commands/environment.ts';

async function resetContext(invocation: Invocation): Promise<ResetContext> {
  const options = new GivenOptions(invocation);
  const [document] = configDocuments({ ...invocation }, 'ResetConfiguration', (found) => [
    {
      apiVersion,
      kind: 'ResetConfiguration',
      fields:
        given({ certificatesDir: found.text('cert-dir'), cleanupTmpDir: found.flag('cleanup-tmp-dir') || undefined }) ??
        {},
    },
  ]);
  // configDocuments puts the socket where init and join have it.
  const { nodeRegistration: _, ...fields } = document?.fields ?? {};
  const criSocket = options.text('cri-socket');
  const reset = resetSettings(
    document === undefined
      ? []
      : [{ ...document, fields: { ...fields, ...(criSocket !== undefined && { criSocket }) } }],
  );
  const dryRun = options.flag('dry-run') || reset.dryRun === true;
  return {
    ...(await runContext('reset', { dryRun })),
    reset,
    ignoredChecks: ignoredChecks(options.list('ignore-preflight-errors'), reset.ignorePreflightErrors),
  };
}

async function runReset(invocation: Invocation): Promise<void> {
  const options = new GivenOptions(invocation);
  const context = await resetContext(invocation);
  if (!options.flag('force') && context.reset.force !== true && !context.dryRun) {
    say(
      "[reset] WARNING: Changes made to this host by 'kubeadm init' or 'kubeadm join' will be reverted: its pods end, its certificates and its etcd data are deleted.",
    );
    await confirm('[reset] Are you sure you want to proceed?');
  }
  const skip = options.list('skip-phases');
  await runPhases(resetPhases, context, { skip: skip.length > 0 ? skip : (context.reset.skipPhases ?? []) });
}

async function runResetPhase(invocation: Invocation): Promise<void> {
  const { path } = phaseOf(resetPhases, invocation.args, 'kubeadm reset phase');
  await runPhases(resetPhases, await resetContext(invocation), { only: [path] });
}

const flags: readonly OptionName[] = [
  'cert-dir',
  'cleanup-tmp-dir',
  'config',
  'cri-socket',
  'dry-run',
  'force',
  'ignore-preflight-errors',
  'kubeconfig',
];

export const resetCommands: readonly KubeadmCommand[] = [
  {
    words: ['reset'],
    prose: 'Undoes init or join on this machine.',
    details: `Phases:\n\n${phaseList(resetPhases)}`,
    argsMax: 0,
    flags: [...flags, 'skip-phases'],
    run: runReset,
  },
  {
    words: ['reset', 'phase'],
    prose: 'Runs one phase of reset.',
    details: `Phases:\n\n${phaseList(resetPhases)}`,
    usage: 'PHASE',
    argsMax: 1,
    flags,
    run: runResetPhase,
  },
];
