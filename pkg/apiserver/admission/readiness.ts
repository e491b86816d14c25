import type { Clock } from '../../base/clock.ts';
import type { AdmissionAttributes } from '../contracts/admission-plugin.ts';
import { forbid } from './plugin.ts';

const waitMsMax = 10_000;

/**
 * Waits until the configurations have been read after startup. Throws 403 after `waitMsMax`: no request may bypass a
 * webhook or policy.
 */
export async function awaitReady(
  sources: readonly { readonly synced: boolean; waitForSync(): Promise<void> }[],
  attributes: AdmissionAttributes,
  clock: Clock,
): Promise<void> {
  if (sources.every(({ synced }) => synced)) return;
  let late = false;
  await new Promise<void>((resolve) => {
    const timer = clock.after(waitMsMax, () => {
      late = true;
      resolve();
    });
    void Promise.all(sources.map((source) => source.waitForSync())).then(() => {
      timer.cancel();
      resolve();
    });
  });
  if (late) throw forbid(attributes, 'not yet ready to handle request');
}

const configurations: ReadonlySet<string> = new Set([
  'validatingwebhookconfigurations',
  'mutatingwebhookconfigurations',
  'validatingadmissionpolicies',
  'validatingadmissionpolicybindings',
  'mutatingadmissionpolicies',
  'mutatingadmissionpolicybindings',
]);

/** Admission configuration objects are exempt from admission, so that a broken one can always be fixed. */
function isExempt({ group, resource }: Pick<AdmissionAttributes, 'group' | 'resource'>): boolean {
  return group === 'admissionregistration.k8s.io' && configurations.has(resource);
}

/** Reports whether the plugin must run: something is configured, or it is not yet known. */
export function isNeeded(
  source: { readonly all: readonly unknown[]; readonly synced: boolean },
  target: Pick<AdmissionAttributes, 'group' | 'resource'>,
): boolean {
  return (source.all.length > 0 || !source.synced) && !isExempt(target);
}
