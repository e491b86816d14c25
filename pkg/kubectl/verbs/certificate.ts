import { formatTime } from '../../api/meta/time.ts';
import type { CertificateSigningRequest } from '../../generated/types/certificates-v1.ts';
import { resultPrinter } from '../changes/result-printer.ts';
import type { Call, Command } from '../command.ts';
import { Failure, StatusError } from '../failure.ts';
import { fileFlags, printFlags } from '../flags/flag-sets.ts';
import { on } from '../flags/flag.ts';
import { forEachObject, type FoundObject } from '../objects/read-objects.ts';
import { pathOf } from '../server/server.ts';
import { asTyped } from '../server/object.ts';

const verdicts = {
  approve: { done: 'approved', type: 'Approved', opposite: 'Denied', reason: 'KubectlApprove' },
  deny: { done: 'denied', type: 'Denied', opposite: 'Approved', reason: 'KubectlDeny' },
} as const;
type Verdict = keyof typeof verdicts;

/** The maximum number of attempts after update conflicts. */
const attemptsMax = 10;

async function setVerdict({ server, flags, terminal }: Call, found: FoundObject, verdict: Verdict): Promise<void> {
  const { type, opposite, reason, done } = verdicts[verdict];
  for (let attempt = 1; ; attempt++) {
    const request = asTyped<CertificateSigningRequest>(await server.get(found));
    const { metadata, status = {} } = request;
    const conditions = status.conditions ?? [];
    if (conditions.some((condition) => condition.type === opposite))
      throw new Failure(
        `error: certificate signing request ${JSON.stringify(metadata.name ?? '')} is already ${opposite}`,
      );
    const hasVerdict = conditions.some((condition) => condition.type === type);
    if (hasVerdict && !flags.on('force')) return;
    const condition = {
      type,
      status: 'True',
      reason,
      message: `This CSR was ${done} by kubectl certificate ${verdict}.`,
      lastUpdateTime: formatTime(terminal.clock.nowMs()),
    };
    const body = {
      ...request,
      status: { ...status, conditions: hasVerdict ? conditions : [...conditions, condition] },
    };
    try {
      await server.json('PUT', pathOf(found, 'approval'), { body });
      return;
    } catch (err) {
      if (!(err instanceof StatusError) || !err.is('Conflict') || attempt === attemptsMax) throw err;
    }
  }
}

const judging = (verdict: Verdict, summary: string): Command => ({
  summary,
  usage: '(-f FILENAME | NAME)',
  writes: true,
  flags: { ...fileFlags, ...printFlags, force: on() },
  run: async (call) => {
    const { flags } = call;
    const hasFiles = flags.hasFiles;
    if (flags.args.length === 0 && !hasFiles)
      throw new Failure('error: one or more CSRs must be specified as <name> or -f <filename>');
    const print = await resultPrinter(call);
    const args = flags.args.map((name) => (name.includes('/') ? name : `certificatesigningrequests/${name}`));
    await forEachObject(
      call,
      async (found) => {
        const { kind, group } = found.kind;
        if (kind !== 'CertificateSigningRequest')
          throw new Failure(
            `error: can only handle CertificateSigningRequest.certificates.k8s.io objects, got ${kind}${group === '' ? '' : `.${group}`}`,
          );
        await setVerdict(call, found, verdict);
        print(found.object, verdicts[verdict].done);
      },
      { args },
    );
    return undefined;
  },
});

export const certificate: Command = {
  summary: 'Modify certificate resources',
  flags: {},
  commands: {
    approve: judging('approve', 'Approve a certificate signing request'),
    deny: judging('deny', 'Deny a certificate signing request'),
  },
};
