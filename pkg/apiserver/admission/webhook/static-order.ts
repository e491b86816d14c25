import { compareUtf8 } from '../../../base/bytes.ts';
import type { StaticOrder } from '../admission-config.ts';
import type { ConfiguredWebhook } from './configured-webhook.ts';

/** The webhooks of each configuration. */
type Configurations = readonly (readonly ConfiguredWebhook[])[];

const nameOf = (webhooks: readonly ConfiguredWebhook[]): string => webhooks[0]?.configuration ?? '';

/** Returns the configurations from manifest files and from the API in the order in which they run. */
export function inStaticOrder(order: StaticOrder, manifests: Configurations, stored: Configurations): Configurations {
  switch (order) {
    case 'StaticFirst':
      return [...manifests, ...stored];
    case 'StaticLast':
      return [...stored, ...manifests];
    case 'ByName':
      return [...manifests, ...stored].sort((left, right) => compareUtf8(nameOf(left), nameOf(right)));
  }
}
