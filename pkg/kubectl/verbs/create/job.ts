import type { CronJob } from '../../../generated/types/batch-v1.ts';
import type { Call } from '../../command.ts';
import { Failure } from '../../failure.ts';
import { text } from '../../flags/flag.ts';
import { type Draft, generatorCommand } from './generator.ts';
import { asTyped } from '../../server/object.ts';

/** Returns a Job spec with one container. */
export function jobSpec({ flags }: Call, name: string, restartPolicy: string): object {
  const command = flags.rest ?? [];
  const container = {
    name,
    image: flags.text('image', ''),
    ...(command.length > 0 && { command }),
    resources: {},
  };
  return { template: { metadata: {}, spec: { containers: [container], restartPolicy } } };
}

async function draft(call: Call, name: string): Promise<Draft> {
  const { flags, server, namespace } = call;
  const [image, from] = [flags.text('image', ''), flags.text('from', '')];
  if ((image === '') === (from === '')) throw new Failure('error: either --image or --from must be specified');
  if (from !== '' && (flags.rest ?? []).length > 0) throw new Failure('error: cannot specify --from and command');
  const base = { kind: 'Job', apiVersion: 'batch/v1' };
  if (image !== '') return { ...base, metadata: { name }, spec: jobSpec(call, name, 'Never'), status: {} };
  const [type = '', source] = from.split('/');
  const kind = await server.kind(type);
  if (source === undefined) throw new Failure('error: from must be an existing cronjob');
  const owner = await server.get({ kind, namespace, name: source });
  if (owner.kind !== 'CronJob') throw new Failure(`error: unknown object type *v1.${owner.kind}`);
  const { jobTemplate } = asTyped<CronJob>(owner).spec;
  const metadata = {
    name,
    ...(jobTemplate.metadata?.labels !== undefined && { labels: jobTemplate.metadata.labels }),
    annotations: { 'cronjob.kubernetes.io/instantiate': 'manual', ...jobTemplate.metadata?.annotations },
    ownerReferences: [
      { apiVersion: 'batch/v1', kind: 'CronJob', name: source, uid: owner.metadata.uid, controller: true },
    ],
  };
  return { ...base, metadata, spec: jobTemplate.spec, status: {} };
}

export const job = generatorCommand({
  summary: 'Create a job with the specified name',
  usage: 'NAME --image=image [--from=cronjob/name] -- [COMMAND] [args...]',
  flags: { image: text(), from: text() },
  failure: 'failed to create job:',
  draft,
});
