import type { SelfSubjectReview } from '../../../generated/types/authentication-v1.ts';
import type { Call, Command } from '../../command.ts';
import { Failure, StatusError } from '../../failure.ts';
import { printFlags } from '../../flags/flag-sets.ts';
import { goValue } from '../../../api/jsonpath/go-values.ts';
import { printerOf } from '../../output/printer.ts';
import { tableText } from '../../output/table-text.ts';
import { asTyped, type KubeObject } from '../../server/object.ts';

async function run({ flags, server, terminal }: Call): Promise<undefined> {
  const print = await printerOf(flags, terminal, { keepsOrder: true });
  const review = await server
    .json<SelfSubjectReview>('POST', '/apis/authentication.k8s.io/v1/selfsubjectreviews', {
      body: { apiVersion: 'authentication.k8s.io/v1', kind: 'SelfSubjectReview' },
    })
    .catch((err: unknown) => {
      if (!(err instanceof StatusError)) throw err;
      const missing = 'error: the selfsubjectreviews API is not enabled in the cluster';
      if (err.is('Forbidden')) throw new Failure(`${missing} or you do not have permission to call it`);
      throw err.is('NotFound') ? new Failure(missing) : err;
    });
  if (print !== undefined) {
    terminal.out(print(asTyped<KubeObject>(review)));
    return undefined;
  }
  const { username = '', uid = '', groups = [], extra = {} } = review.status?.userInfo ?? {};
  terminal.out(
    tableText([
      ['ATTRIBUTE', 'VALUE'],
      ...(username === '' ? [] : [['Username', username]]),
      ...(uid === '' ? [] : [['UID', uid]]),
      ...(groups.length === 0 ? [] : [['Groups', goValue(groups)]]),
      ...Object.keys(extra)
        .sort()
        .map((key) => [`Extra: ${key}`, goValue(extra[key])]),
    ]),
  );
  return undefined;
}

export const whoAmI: Command = {
  summary: 'Experimental: Check self subject attributes',
  flags: printFlags,
  run,
};
