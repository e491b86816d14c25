import type { Call, Command } from '../../command.ts';
import { withChangeCause } from '../../changes/change-cause.ts';
import { dryRunOf } from '../../changes/dry-run.ts';
import { withSavedConfig } from '../../changes/last-applied.ts';
import { resultPrinter } from '../../changes/result-printer.ts';
import { validationOf, createObject } from '../../changes/write-requests.ts';
import { Failure, unsupported, usageFailure, withOperation } from '../../failure.ts';
import { fileFlags, printFlags, recordFlags, validateFlags, writeFlags } from '../../flags/flag-sets.ts';
import { on, text } from '../../flags/flag.ts';
import { forEachObject } from '../../objects/read-objects.ts';
import { sendRaw } from '../../streams/copy-response.ts';
import { clusterRole } from './cluster-role.ts';
import { configMap } from './config-map.ts';
import { cronJob } from './cron-job.ts';
import { deployment } from './deployment.ts';
import { ingress } from './ingress.ts';
import { job } from './job.ts';
import { namespace } from './namespace.ts';
import { podDisruptionBudget } from './pod-disruption-budget.ts';
import { priorityClass } from './priority-class.ts';
import { quota } from './quota.ts';
import { role } from './role.ts';
import { clusterRoleBinding, roleBinding } from './role-binding.ts';
import { secret } from './secret.ts';
import { service } from './service.ts';
import { serviceAccount } from './service-account.ts';
import { token } from './token.ts';

async function run(call: Call): Promise<undefined> {
  const { flags } = call;
  if (flags.args.length > 0) throw usageFailure('create', `Unexpected args: [${flags.args.join(' ')}]`);
  dryRunOf(call);
  validationOf(call);
  const print = await resultPrinter(call);
  if (!flags.hasFiles) throw new Failure('error: must specify one of -f and -k');
  if (flags.on('edit')) throw unsupported('--edit', 'edit the file, or create the object and use "kubectl edit"');
  const raw = flags.text('raw');
  if (raw !== undefined) {
    await sendRaw(call, 'POST', raw);
    return undefined;
  }
  const count = await forEachObject(
    call,
    async ({ kind, namespace: location, object, file }) => {
      const wanted = withChangeCause(call, withSavedConfig(object, flags.on('save-config')));
      const created =
        dryRunOf(call) === 'client'
          ? wanted
          : await createObject(call, { kind, namespace: location }, wanted, 'kubectl-create').catch(
              withOperation('creating', file),
            );
      print(created, 'created');
    },
    { asWritten: true, validates: true },
  );
  if (count === 0) throw new Failure('error: no objects passed to create');
  return undefined;
}

export const create: Command = {
  summary: 'Create a resource from a file or from stdin',
  usage: '-f FILENAME',
  writes: true,
  flags: {
    ...fileFlags,
    ...printFlags,
    ...writeFlags,
    ...validateFlags,
    ...recordFlags,
    edit: on(),
    raw: text(),
    'save-config': on(),
    selector: text('l'),
    'windows-line-endings': on(),
  },
  commands: {
    clusterrole: clusterRole,
    clusterrolebinding: clusterRoleBinding,
    configmap: configMap,
    cronjob: cronJob,
    deployment,
    ingress,
    job,
    namespace,
    poddisruptionbudget: podDisruptionBudget,
    priorityclass: priorityClass,
    quota,
    role,
    rolebinding: roleBinding,
    secret,
    service,
    serviceaccount: serviceAccount,
    token,
  },
  run,
};
