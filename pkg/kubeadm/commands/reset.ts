import { apiVersion } from '../config/kinds.ts';
import { resetSettings } from '../config/load.ts';
import { runPhases } from '../phases/phase.ts';
import { ignoredChecks } from '../preflight/run-checks.ts';
import { resetPhases, type ResetContext } from '../reset/reset-phases.ts';
import type { Invocation } from './invocation.ts';
import { configDocuments, given, GivenOptions } from './config-source.ts';
import { phaseOf } from './phase-arguments.ts';
import { confirm, runContext, printLine } from './environment.ts';

async function resetContext(invocation: Invocation): Promise<ResetContext> {
  const options = new GivenOptions(invocation);
  const documents = configDocuments(invocation, 'ResetConfiguration', (found) => [
    {
      apiVersion,
      kind: 'ResetConfiguration',
      fields:
        given({ certificatesDir: found.text('cert-dir'), cleanupTmpDir: found.flag('cleanup-tmp-dir') || undefined }) ??
        {},
    },
  ]);
  const document = documents.find(({ kind }) => kind === 'ResetConfiguration');
  // configDocuments puts the socket in nodeRegistration, which only init and join have.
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

export async function runReset(invocation: Invocation): Promise<void> {
  const options = new GivenOptions(invocation);
  const context = await resetContext(invocation);
  if (!options.flag('force') && context.reset.force !== true && !context.dryRun) {
    printLine(
      "[reset] WARNING: Changes made to this host by 'kubeadm init' or 'kubeadm join' will be reverted: its pods are stopped, and its certificates and etcd data are deleted.",
    );
    await confirm('[reset] Are you sure you want to proceed?');
  }
  const skip = options.list('skip-phases');
  await runPhases(resetPhases, context, { skip: skip.length > 0 ? skip : (context.reset.skipPhases ?? []) });
}

export async function runResetPhase(invocation: Invocation): Promise<void> {
  const { path } = phaseOf(resetPhases, invocation.args, 'kubeadm reset phase');
  await runPhases(resetPhases, await resetContext(invocation), { only: [path] });
}
