import { builtInClass, defaultAnnotation, isOtherClass } from '../../../api/ingress-classes.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { ignoreCodes } from '../../../client/client-error.ts';
import { patchUnchanged } from '../../../client/patch-unchanged.ts';
import { ingressClasses } from '../../../client/resources.ts';
import type { IngressClass } from '../../../generated/types/networking-v1.ts';

/** Records that the controller, and not the user, has turned the default off. It does so only once. */
const yieldedAnnotation = 'coxswain.io/yielded-default';

/**
 * Makes the built-in IngressClass the default only while there is no other ingress controller. Otherwise admission
 * would give every Ingress without a class to this controller, although the user has just installed another for it.
 */
export async function yieldDefaultClass(
  client: ApiClient,
  classes: readonly IngressClass[],
  signal: AbortSignal,
): Promise<void> {
  const own = classes.find((row) => row.metadata.name === builtInClass && !isOtherClass(row));
  if (own === undefined) return;
  const { [defaultAnnotation]: isDefault, [yieldedAnnotation]: yielded } = own.metadata.annotations ?? {};
  const hasOther = classes.some(isOtherClass);
  if (hasOther ? isDefault !== 'true' || yielded !== undefined : yielded === undefined) return;
  const annotations = { [defaultAnnotation]: String(!hasOther), [yieldedAnnotation]: hasOther ? 'true' : null };
  await patchUnchanged(client, ingressClasses, own, { metadata: { annotations } }, signal).catch(
    ignoreCodes('notFound'),
  );
}
