import type { Call, Command } from '../../command.ts';
import { Failure, StatusError } from '../../failure.ts';
import { printFlags } from '../../flags/flag-sets.ts';
import { duration, many, text } from '../../flags/flag.ts';
import { printerOf } from '../../output/printer.ts';
import type { KubeObject } from '../../server/object.ts';
import { pathOf } from '../../server/server.ts';
import { onlyName } from './generator.ts';

const boundKinds = ['Node', 'Pod', 'Secret'];

async function run(call: Call): Promise<undefined> {
  const { flags, server, terminal, namespace } = call;
  const name = onlyName(call);
  const seconds = flags.ms('duration', 0) / 1000;
  if (seconds < 0) throw new Failure('error: --duration must be greater than or equal to 0');
  if (!Number.isInteger(seconds)) throw new Failure('error: --duration cannot be expressed in units less than seconds');
  const [kind, bound, uid] = ['kind', 'name', 'uid'].map((part) => flags.text(`bound-object-${part}`, ''));
  if (kind === '' && bound !== '')
    throw new Failure('error: --bound-object-name can only be set if --bound-object-kind is provided');
  if (kind !== undefined && kind !== '' && !boundKinds.includes(kind))
    throw new Failure(`error: supported --bound-object-kind values are ${boundKinds.join(', ')}`);
  if (kind !== '' && bound === '')
    throw new Failure('error: --bound-object-name is required if --bound-object-kind is provided');
  if (kind === '' && uid !== '')
    throw new Failure('error: --bound-object-uid can only be set if --bound-object-kind is provided');
  const print = await printerOf(flags, terminal, { keepsOrder: true });
  const spec = {
    audiences: flags.has('audience') ? flags.all('audience') : null,
    expirationSeconds: seconds > 0 ? seconds : null,
    boundObjectRef: kind === '' ? null : { kind, apiVersion: 'v1', name: bound, ...(uid !== '' && { uid }) },
  };
  const location = { kind: await server.kind('serviceaccounts'), namespace, name };
  const body = { kind: 'TokenRequest', apiVersion: 'authentication.k8s.io/v1', metadata: {}, spec, status: {} };
  const reply = await server
    .json<KubeObject & { readonly status: { readonly token: string } }>('POST', pathOf(location, 'token'), { body })
    .catch((err: unknown) => {
      if (err instanceof StatusError) throw new Failure(`error: failed to create token: ${err.message}`);
      throw err;
    });
  terminal.out(
    print === undefined ? `${reply.status.token}${terminal.columns === undefined ? '' : '\n'}` : print(reply),
  );
  return undefined;
}

export const token: Command = {
  summary: 'Request a service account token',
  usage: 'SERVICE_ACCOUNT_NAME',
  writes: true,
  flags: {
    ...printFlags,
    audience: many(),
    duration: duration(),
    'bound-object-kind': text(),
    'bound-object-name': text(),
    'bound-object-uid': text(),
  },
  run,
};
